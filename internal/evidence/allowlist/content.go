package allowlist

import (
	"bytes"
	"strings"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// A Kind is a type of file that has a redaction of its own.
type Kind int

// The kinds.
const (
	Unknown Kind = iota
	PEM
	Encryption
	Kubeconfig
	Config // of kubeadm or the kubelet
	Manifest
	OtherConfig
)

var encryptionKind = lazyregexp.New(`kind"?\s*:\s*"?EncryptionConfig`)

// KindOf tells by its content what a file is.
func KindOf(b []byte) Kind {
	head := string(yamldoc.FromUTF16(b[:min(len(b), 8192)]))
	switch {
	case serverKind.MatchString(head):
		return OtherConfig
	case strings.Contains(head, "-----BEGIN "):
		return PEM
	case encryptionKind.MatchString(head):
		return Encryption
	case strings.Contains(head, "kind: Config\n") || strings.Contains(head, "current-context:") || strings.Contains(head, "clusters:") || strings.Contains(head, "users:"):
		return Kubeconfig
	case strings.Contains(head, "kubeadm.k8s.io/"), strings.Contains(head, "kind: KubeletConfiguration"):
		return Config
	case strings.Contains(head, "kind: Pod"):
		return Manifest
	case strings.Contains(head, "kind:"):
		return OtherConfig
	}
	return Unknown
}

// PublicBlocks copies the blocks of a PEM file whose label says that they are
// public, as they stand, damaged ones too. Text between blocks is left out; the
// lines it took stay, so that later blocks keep their line numbers.
func PublicBlocks(b []byte) []byte {
	var out bytes.Buffer
	keep, any, first := false, false, false
	for line := range bytes.Lines(b) {
		t := bytes.TrimSpace(line)
		keep = keep && !(first && redact.BeginsKey(t)) // whatever its label says
		first = bytes.HasPrefix(t, []byte("-----BEGIN ")) || first && len(t) == 0
		switch {
		case bytes.HasPrefix(t, []byte("-----BEGIN ")):
			label := strings.TrimSuffix(string(t[len("-----BEGIN "):]), "-----")
			switch label {
			case "CERTIFICATE", "TRUSTED CERTIFICATE", "X509 CERTIFICATE", "CERTIFICATE REQUEST", "NEW CERTIFICATE REQUEST", "PUBLIC KEY", "RSA PUBLIC KEY", "X509 CRL":
				keep, any = true, true
			default:
				keep = false
			}
		case bytes.HasPrefix(t, []byte("-----END ")):
			if keep {
				out.Write(line)
			} else {
				out.WriteByte('\n')
			}
			keep = false
			continue
		}
		if keep && (bytes.HasPrefix(t, []byte("-----BEGIN ")) || base64Line(t)) {
			out.Write(line)
			continue
		}
		keep = keep && len(t) == 0
		out.WriteByte('\n')
	}
	if !any {
		return nil
	}
	return out.Bytes()
}

func base64Line(b []byte) bool {
	for _, c := range b {
		if (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && c != '+' && c != '/' && c != '=' {
			return false
		}
	}
	return true
}

// serverKind finds the API server's files that may hold the marks of other kinds: users, a certificate or a PodSecurityConfiguration.
var serverKind = lazyregexp.New(`(?m)^kind: (?:Policy|(?:Admission|Authentication)Configuration)\s*$`)
