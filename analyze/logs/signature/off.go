//go:build nosignatures

package signature

// switchedOff keeps every signature from matching, to measure what the diagnosis finds without them.
const switchedOff = true
