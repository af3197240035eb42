package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A cluster is the servers of a recording, with a client for all of them.
type cluster struct {
	servers []*server
	flags   []string // for the next start
	always  []string // for every start
	client  *clientv3.Client
}

func memberName(i int) string { return fmt.Sprintf("m%d", i+1) }

func newCluster(program, dir string, members int) (*cluster, error) {
	c := &cluster{}
	for i := range members {
		s, err := newServer(program, dir, memberName(i))
		if err != nil {
			c.close()
			return nil, err
		}
		c.servers = append(c.servers, s)
	}
	return c, nil
}

// initial is the value of --initial-cluster.
func (c *cluster) initial() string {
	var initial []string
	for _, s := range c.servers {
		initial = append(initial, s.initial())
	}
	return strings.Join(initial, ",")
}

// launch starts some of the servers, and does not wait.
func (c *cluster) launch(ctx context.Context, servers ...*server) error {
	// Raft snapshots are frequent, because etcd purges only the segments before the last one.
	flags := slices.Concat([]string{"--snapshot-count=150", "--heartbeat-interval=50", "--election-timeout=500"}, c.always, c.flags)
	for _, s := range servers {
		if err := s.start(ctx, c.initial(), flags...); err != nil {
			return err
		}
	}
	return nil
}

// start starts some of the servers, and waits for all.
func (c *cluster) start(ctx context.Context, servers ...*server) error {
	if err := c.launch(ctx, servers...); err != nil {
		return err
	}
	if err := c.settle(ctx); err != nil {
		return err
	}
	return c.connect(c.servers...)
}

func (c *cluster) connect(servers ...*server) (err error) {
	if c.client != nil {
		c.client.Close()
	}
	c.client, err = dial("root", servers...)
	return err
}

// each calls f with a client of each server, once that has applied every write.
func (c *cluster) each(ctx context.Context, f func(*server, *clientv3.Client) error) error {
	for _, s := range c.servers {
		client, err := s.ready(ctx)
		if err != nil {
			return err
		}
		err = f(s, client)
		client.Close()
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *cluster) settle(ctx context.Context) error {
	return c.each(ctx, func(*server, *clientv3.Client) error { return nil })
}

func (c *cluster) defragment(ctx context.Context) error {
	return c.each(ctx, func(_ *server, client *clientv3.Client) error {
		_, err := client.Defragment(ctx, client.Endpoints()[0])
		return err
	})
}

func (c *cluster) roles(ctx context.Context) (leader *server, followers []*server, err error) {
	err = await(ctx, func(ctx context.Context) error {
		leader, followers = nil, nil
		err := c.each(ctx, func(s *server, client *clientv3.Client) error {
			status, err := client.Status(ctx, client.Endpoints()[0])
			if err == nil && status.Leader == status.Header.MemberId && leader == nil {
				leader = s
			} else {
				followers = append(followers, s)
			}
			return err
		})
		if err == nil && leader == nil {
			return errors.New("there is no leader")
		}
		return err
	})
	return leader, followers, err
}

// stop ends all servers cleanly. The leader is last, or it would wait to hand over.
func (c *cluster) stop(ctx context.Context) error {
	leader, followers, err := c.roles(ctx)
	if err != nil {
		return err
	}
	c.client.Close()
	return errors.Join(end(syscall.SIGTERM, followers...), end(syscall.SIGTERM, leader))
}

func end(sig os.Signal, servers ...*server) (err error) {
	for _, s := range servers {
		s.signal(sig)
	}
	for _, s := range servers {
		err = errors.Join(err, s.wait())
	}
	return err
}

func (c *cluster) close() {
	if c.client != nil {
		c.client.Close()
	}
	for _, s := range c.servers {
		s.close()
	}
}
