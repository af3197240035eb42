package apiserver

import (
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"syscall"

	"sigs.k8s.io/yaml"
)

// A kubeconfig is known as ours by its only user, whose name ends in the ID of the process
// that will remove the file. Unlike a comment, that survives "kubectl config set-context".
const (
	userPrefix    = "coldplane-serve-"
	maxKubeconfig = 64 << 10
)

const kubeconfigText = `apiVersion: v1
kind: Config
clusters:
- name: coldplane
  cluster:
    server: %[1]s
    certificate-authority-data: %[2]s
users:
- name: %[3]s
  user:
    token: %[4]q
contexts:
- name: coldplane
  context:
    cluster: coldplane
    user: %[3]s
current-context: coldplane
`

// ErrForeignFile means that a file exists and holds something that serve did not write.
var ErrForeignFile = errors.New("the file exists, and coldplane serve did not write it")

// An InUseError means that a kubeconfig is that of a server that still runs.
type InUseError struct{ PID int }

func (e *InUseError) Error() string {
	return fmt.Sprintf("the file is in use by coldplane serve (process %d)", e.PID)
}

// WriteKubeconfig creates the kubeconfig of the listener, with mode 0600, for a process
// to remove with RemoveKubeconfig. It replaces only one that a server has left behind,
// and otherwise fails with ErrForeignFile or an *InUseError.
func (l *Listener) WriteKubeconfig(path string, pid int) error {
	if other, ok := kubeconfigOwner(path); ok {
		if other != pid && running(other) {
			return &InUseError{other}
		}
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return ErrForeignFile
	} else if err != nil {
		return err
	}
	cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: l.cert.Certificate[0]})
	_, err = fmt.Fprintf(f, kubeconfigText, l.URL(), base64.StdEncoding.EncodeToString(cert), userPrefix+strconv.Itoa(pid), l.Token)
	if err = errors.Join(err, f.Close()); err != nil {
		os.Remove(path)
	}
	return err
}

// RemoveKubeconfig removes the kubeconfig that was written for a process. It leaves any
// other file, also one that has got another cluster or user since.
func RemoveKubeconfig(path string, pid int) error {
	if owner, ok := kubeconfigOwner(path); ok && owner == pid {
		return os.Remove(path)
	}
	return nil
}

func kubeconfigOwner(path string) (pid int, ok bool) {
	if fi, err := os.Lstat(path); err != nil || !fi.Mode().IsRegular() || fi.Size() > maxKubeconfig {
		return 0, false
	}
	var config struct{ Clusters, Users []struct{ Name string } }
	text, err := os.ReadFile(path)
	if err != nil || yaml.Unmarshal(text, &config) != nil || len(config.Clusters) != 1 || len(config.Users) != 1 {
		return 0, false
	}
	number, ours := strings.CutPrefix(config.Users[0].Name, userPrefix)
	pid, err = strconv.Atoi(number)
	return pid, ours && err == nil && pid > 0 && config.Clusters[0].Name == "coldplane"
}

func running(pid int) bool {
	p, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	defer p.Release()
	return !errors.Is(p.Signal(syscall.Signal(0)), os.ErrProcessDone)
}
