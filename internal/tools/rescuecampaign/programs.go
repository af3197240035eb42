package rescuecampaign

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// Programs are the server and the restore tool of one release of etcd.
type Programs struct {
	Server  string
	Restore string // etcdutl, or etcdctl before 3.5
}

// ProgramsIn finds the programs in a directory.
func ProgramsIn(dir string) Programs {
	p := Programs{Server: filepath.Join(dir, "etcd"), Restore: filepath.Join(dir, "etcdutl")}
	if _, err := os.Stat(p.Restore); err != nil {
		p.Restore = filepath.Join(dir, "etcdctl")
	}
	return p
}

func (p Programs) version(ctx context.Context) (string, error) {
	out, err := exec.CommandContext(ctx, p.Server, "--version").Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w", p.Server, err)
	}
	var version string
	if _, err := fmt.Sscanf(string(out), "etcd Version: %s", &version); err != nil {
		return "", fmt.Errorf("%s printed no version: %w", p.Server, err)
	}
	return version, nil
}
