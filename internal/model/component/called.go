package component

import (
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Called is what a sentence calls a
func Called(c report.ComponentName) msg.Text {
	switch c {
	case Runtime:
		return msg.Text("the container runtime")
	case Server:
		return msg.Text("the server process")
	case Kubelet:
		return msg.Text("the kubelet")
	case Endpoint:
		return msg.Plain("kube-vip")
	case Client:
		return msg.Plain("kubectl")
	}
	return msg.Plain(string(c))
}
