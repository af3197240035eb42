package e2e

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"

	"coldplane/internal/tools/testenv"
)

// An sshServer runs commands on this machine for whoever has its key.
type sshServer struct{ config string }

// startSSH listens on loopback and writes a configuration for the system's ssh
// client in which every name leads there. It is the system's own sshd where there
// is one, else a small server.
func startSSH(t *testing.T) *sshServer {
	t.Helper()
	dir := t.TempDir()
	key := func(file string) (ssh.Signer, ssh.PublicKey) {
		_, k, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		s, err := ssh.NewSignerFromKey(k)
		if err != nil {
			t.Fatal(err)
		}
		b, err := ssh.MarshalPrivateKey(k, "")
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, file), pem.EncodeToMemory(b), 0o600); err != nil {
			t.Fatal(err)
		}
		return s, s.PublicKey()
	}
	host, hostPub := key("host")
	_, user := key("user")
	port := startSSHD(t, dir, user)
	if port == "" {
		port = startSmallSSH(t, host, user)
	}
	known := filepath.Join(dir, "known_hosts")
	if err := os.WriteFile(known, []byte("* "+string(ssh.MarshalAuthorizedKey(hostPub))), 0o600); err != nil {
		t.Fatal(err)
	}
	conf := filepath.Join(dir, "config")
	text := fmt.Sprintf("Host *\n  HostName 127.0.0.1\n  Port %s\n  IdentityFile %s\n  IdentitiesOnly yes\n  UserKnownHostsFile %s\n  StrictHostKeyChecking yes\n  LogLevel ERROR\n", port, filepath.Join(dir, "user"), known)
	if err := os.WriteFile(conf, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return &sshServer{conf}
}

// startSSHD runs the system's sshd with keys and configuration below dir and
// returns its port, "" where it cannot run.
func startSSHD(t *testing.T, dir string, user ssh.PublicKey) string {
	t.Helper()
	bin := "/usr/sbin/sshd" // which is not on everybody's PATH
	if _, err := os.Stat(bin); err != nil {
		bin = testenv.OptionalTool(t, "sshd")
	}
	if bin == "" {
		return ""
	}
	if os.Geteuid() == 0 { // what its unit makes at start
		if err := os.Mkdir("/run/sshd", 0o755); err == nil {
			t.Cleanup(func() { _ = os.Remove("/run/sshd") }) // somebody else's by now, perhaps
		}
	}
	port := strconv.Itoa(testenv.Port(t))
	text := fmt.Sprintf("ListenAddress 127.0.0.1\nPort %s\nHostKey %s\nAuthorizedKeysFile %s\nStrictModes no\nUsePAM no\nPasswordAuthentication no\nPermitRootLogin yes\nPidFile none\n", port, filepath.Join(dir, "host"), filepath.Join(dir, "authorized"))
	for name, b := range map[string][]byte{"authorized": ssh.MarshalAuthorizedKey(user), "sshd_config": []byte(text)} {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c := exec.Command(bin, "-D", "-e", "-f", filepath.Join(dir, "sshd_config"))
	var log strings.Builder
	c.Stderr = &log
	if err := c.Start(); err != nil {
		return ""
	}
	ended := make(chan struct{})
	go func() { _ = c.Wait(); close(ended) }()
	t.Cleanup(func() { _ = c.Process.Kill(); <-ended })
	for range 100 {
		select {
		case <-ended:
			t.Logf("sshd does not run here, a small server does: %s", log.String())
			return ""
		case <-time.After(50 * time.Millisecond):
		}
		if conn, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
			conn.Close()
			return port
		}
	}
	return ""
}

// startSmallSSH serves one user and returns the port.
func startSmallSSH(t *testing.T, host ssh.Signer, user ssh.PublicKey) string {
	t.Helper()
	cfg := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, k ssh.PublicKey) (*ssh.Permissions, error) {
		if string(k.Marshal()) != string(user.Marshal()) {
			return nil, fmt.Errorf("not this key")
		}
		return nil, nil
	}}
	cfg.AddHostKey(host)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go serveSSH(c, cfg)
		}
	}()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return port
}

func serveSSH(c net.Conn, cfg *ssh.ServerConfig) {
	conn, chans, reqs, err := ssh.NewServerConn(c, cfg)
	if err != nil {
		return
	}
	defer conn.Close()
	go ssh.DiscardRequests(reqs)
	for nc := range chans {
		if nc.ChannelType() != "session" {
			_ = nc.Reject(ssh.UnknownChannelType, "")
			continue
		}
		ch, creqs, err := nc.Accept()
		if err != nil {
			return
		}
		go func() {
			for r := range creqs {
				if r.Type != "exec" {
					_ = r.Reply(r.Type == "env", nil)
					continue
				}
				var x struct{ Command string }
				_ = ssh.Unmarshal(r.Payload, &x)
				_ = r.Reply(true, nil)
				go runSSH(ch, x.Command)
			}
		}()
	}
}

func runSSH(ch ssh.Channel, command string) {
	defer ch.Close()
	c := exec.Command("/bin/sh", "-c", command)
	c.Stdout, c.Stderr = ch, ch.Stderr()
	in, err := c.StdinPipe()
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(in, ch)
		in.Close()
	}()
	code := uint32(0)
	if err := c.Run(); err != nil {
		code = 1
		if ee, ok := err.(*exec.ExitError); ok && ee.ExitCode() > 0 {
			code = uint32(ee.ExitCode())
		}
	}
	_, _ = ch.SendRequest("exit-status", false, ssh.Marshal(struct{ Code uint32 }{code}))
}
