//go:build !nosignatures

package signature

const switchedOff = false
