package recovery

import (
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Actions that give a component back what it needs on its node.
type (
	// rewrite changes a file, or with a nil edit takes it away, and has its component read it again.
	rewrite struct {
		node      *node
		component report.ComponentName
		file      string
		edit      *edit
		text      msg.Text // says what changes, and what is lost by that
	}
	setOwner struct {
		node        *node
		path        string
		owner, mode string
		recursive   bool
	}
	resumeProcess struct {
		node      *node
		component report.ComponentName
		pid       int
	}
	// recreatePods removes the sandboxes of static pods, which keep the settings that they were made with.
	recreatePods struct {
		node       *node
		components []report.ComponentName
	}
	// derivePublicKey adds the public half of the service account key to a file.
	derivePublicKey struct {
		node            *node
		private, public string
	}
	// extractCA writes the cluster's CA certificate from the copy in admin.conf.
	extractCA struct{ node *node }
	copyFiles struct {
		node, from *node
		files      []string
	}
	// wake has the kubelet try at once what it has been putting off, and waits for some components.
	wake struct {
		node       *node
		components []report.ComponentName
	}
)

// Actions on objects. A node is one from which to reach the API.
type (
	// patchObject changes an object by a JSON merge patch.
	patchObject struct {
		node        *node
		object      object
		patch, undo map[string]any
		text        msg.Text
	}
	deleteObject struct {
		node   *node
		object object
		text   msg.Text
	}
	createBinding struct {
		node *node
		name string
	}
	approveCSRs struct {
		node  *node
		names []string
	}
)

// An object is named as kubectl wants it.
type object struct{ resource, namespace, name string }
