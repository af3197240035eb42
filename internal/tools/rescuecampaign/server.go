package rescuecampaign

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"coldplane/internal/tools/testenv"
)

// patience bounds every wait for a server. It is long because the machine may be busy.
const patience = time.Minute

// password is that of every user in the recordings.
const password = "campaign"

// A server is an etcd process on reserved loopback ports.
type server struct {
	program      string
	name, dir    string
	peer, client string // host:port
	release      []func()
	// noLogin makes every client anonymous. etcd 3.4 puts a login into its log even without authentication.
	noLogin bool

	process *os.Process
	exited  chan struct{}
}

// newServer prepares a server whose data directory is parent/name.
func newServer(program, parent, name string) (*server, error) {
	s := &server{program: program, name: name, dir: filepath.Join(parent, name)}
	for _, address := range []*string{&s.peer, &s.client} {
		port, release, err := testenv.ReservePort()
		if err != nil {
			s.close()
			return nil, err
		}
		*address, s.release = fmt.Sprintf("127.0.0.1:%d", port), append(s.release, release)
	}
	return s, nil
}

// initial is the server's part of --initial-cluster.
func (s *server) initial() string { return s.name + "=http://" + s.peer }

// identity has the flags that the server and the restore tool share.
func (s *server) identity(cluster string) []string {
	return []string{"--name=" + s.name, "--data-dir=" + s.dir, "--initial-advertise-peer-urls=http://" + s.peer, "--initial-cluster=" + cluster}
}

func (s *server) logFile() string { return s.dir + ".log" }

func (s *server) start(ctx context.Context, cluster string, flags ...string) error {
	log, err := os.OpenFile(s.logFile(), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	listen := []string{"--listen-peer-urls=http://" + s.peer, "--listen-client-urls=http://" + s.client, "--advertise-client-urls=http://" + s.client}
	cmd := exec.CommandContext(ctx, s.program, slices.Concat(s.identity(cluster), listen, []string{"--logger=zap", "--bcrypt-cost=4"}, flags)...)
	cmd.Env = []string{} // etcd takes flags from ETCD_* too
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return err
	}
	exited := make(chan struct{})
	s.process, s.exited = cmd.Process, exited
	go func() {
		_ = cmd.Wait() // it ends by a signal, and ready notices any other end
		close(exited)
	}()
	return nil
}

// ready waits until the server answers a linearizable read, and returns its client.
func (s *server) ready(ctx context.Context) (*clientv3.Client, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	exited := s.exited
	go func() {
		select {
		case <-exited:
			cancel()
		case <-ctx.Done():
		}
	}()
	var client *clientv3.Client
	err := await(ctx, func(ctx context.Context) error {
		// gRPC would pause for a second after a refused connection.
		conn, err := net.Dial("tcp", s.client)
		if err != nil {
			return err
		}
		conn.Close()
		if client, err = dial("root", s); err != nil {
			return err
		}
		if _, err = revision(ctx, client); err != nil {
			client.Close()
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("etcd does not serve (see %s): %w", s.logFile(), err)
	}
	return client, nil
}

// signal does nothing to a server that has ended.
func (s *server) signal(sig os.Signal) {
	if s.process != nil {
		_ = s.process.Signal(sig) // it may have ended
	}
}

func (s *server) wait() error {
	if s.process == nil {
		return nil
	}
	select {
	case <-s.exited:
		return nil
	case <-time.After(patience):
		return fmt.Errorf("etcd does not stop (see %s)", s.logFile())
	}
}

func (s *server) close() {
	s.signal(os.Kill)
	_ = s.wait() // nothing stronger is left to try
	for _, release := range s.release {
		release()
	}
}

// dial logs in as a user if the servers ask for that. The empty user is anonymous.
func dial(user string, servers ...*server) (*clientv3.Client, error) {
	config := clientv3.Config{DialTimeout: 10 * time.Second, Logger: zap.NewNop()}
	if user != "" && !servers[0].noLogin {
		config.Username, config.Password = user, password
	}
	for _, s := range servers {
		config.Endpoints = append(config.Endpoints, "http://"+s.client)
	}
	return clientv3.New(config)
}

func revision(ctx context.Context, c *clientv3.Client) (int64, error) {
	resp, err := c.Get(ctx, "none")
	if err != nil {
		return 0, err
	}
	return resp.Header.Revision, nil
}

// await repeats try until it succeeds, and returns its last error if patience runs out.
func await(ctx context.Context, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(10 * time.Millisecond):
		}
	}
}
