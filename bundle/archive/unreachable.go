package archive

// Unreachable says why collect --nodes got nothing from a node. It holds none of ssh's output.
type Unreachable struct {
	Failure SSHFailure `json:"failure"`
	Address string     `json:"address,omitempty"` // the host name or IP address that ssh's configuration gives the node
}

// An SSHFailure is how a connection failed. Later releases may add others.
type SSHFailure string

// SSH failures.
const (
	SSHUnresolved SSHFailure = "unresolved"
	SSHNoRoute    SSHFailure = "no-route"
	SSHTimeout    SSHFailure = "timeout"
	SSHRefused    SSHFailure = "refused"
	SSHClosed     SSHFailure = "closed" // by the node, or by something on the way
	SSHHostKey    SSHFailure = "host-key"
	SSHLogin      SSHFailure = "login"
	SSHSudo       SSHFailure = "sudo"
	SSHJumpHost   SSHFailure = "jump-host" // the node itself was not tried
)
