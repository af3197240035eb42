package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A version is what the judge compares of a key.
type version struct {
	Revision int64
	Lease    int64
	Length   int
	Sum      uint64
}

func versionOf(kv *mvccpb.KeyValue) version {
	return version{Revision: kv.ModRevision, Lease: kv.Lease, Length: len(kv.Value), Sum: xxhash.Sum64(kv.Value)}
}

func (v version) String() string {
	return fmt.Sprintf("revision %d, lease %x, %d bytes with sum %016x", v.Revision, v.Lease, v.Length, v.Sum)
}

// An event is a change that etcd reported to a watch.
type event struct {
	Key     string
	Deleted bool `json:",omitempty"`
	Version version
	Label   label `json:",omitzero"`
}

// A history has every event since the first revision, in order.
type history []event

func (h history) latest() int64 {
	if len(h) == 0 {
		return 1
	}
	return h[len(h)-1].Version.Revision
}

func (h history) at(rev int64) map[string]version {
	keys := map[string]version{}
	for _, e := range h {
		switch {
		case e.Version.Revision > rev:
			return keys
		case e.Deleted:
			delete(keys, e.Key)
		default:
			keys[e.Key] = e.Version
		}
	}
	return keys
}

// catchUp adds the events up to etcd's present revision. It must precede each compaction.
func (h *history) catchUp(ctx context.Context, c *clientv3.Client) error {
	return await(ctx, func(ctx context.Context) error {
		now, err := revision(ctx, c)
		if err != nil || now == h.latest() {
			return err
		}
		for resp := range c.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(h.latest()+1)) {
			if err := resp.Err(); err != nil {
				return err
			}
			for _, e := range resp.Events {
				if e.Kv.ModRevision > h.latest()+1 {
					return fmt.Errorf("the watch skipped revision %d", h.latest()+1)
				}
				*h = append(*h, event{Key: string(e.Kv.Key), Deleted: e.Type == clientv3.EventTypeDelete, Version: versionOf(e.Kv), Label: labelOf(e.Kv.Value)})
			}
			if h.latest() >= now {
				return nil
			}
		}
		return errors.New("the watch ended")
	})
}

// A state is what a running etcd serves.
type state struct {
	Revision int64
	Keys     map[string]version `json:"-"`
	Leases   map[int64]int64    // the granted TTL by ID
	Auth     []string           // a line for each user and role, and one if authentication is enabled
}

func (s state) sameLeases(o state) bool { return maps.Equal(s.Leases, o.Leases) }
func (s state) sameAuth(o state) bool   { return slices.Equal(s.Auth, o.Auth) }

// readKeys returns a state with only the keys and the revision.
func readKeys(ctx context.Context, c *clientv3.Client) (state, error) {
	all, err := c.Get(ctx, "", clientv3.WithPrefix())
	if err != nil {
		return state{}, err
	}
	st := state{Revision: all.Header.Revision, Keys: map[string]version{}, Leases: map[int64]int64{}}
	for _, kv := range all.Kvs {
		st.Keys[string(kv.Key)] = versionOf(kv)
	}
	return st, nil
}

// readState asks a server for all that it holds. The client is root's.
func readState(ctx context.Context, s *server, c *clientv3.Client) (state, error) {
	st, err := readKeys(ctx, c)
	if err != nil {
		return state{}, err
	}
	leases, err := c.Leases(ctx)
	if err != nil {
		return state{}, err
	}
	for _, l := range leases.Leases {
		ttl, err := c.TimeToLive(ctx, l.ID)
		if err != nil {
			return state{}, err
		}
		st.Leases[int64(l.ID)] = ttl.GrantedTTL
	}
	st.Auth, err = readAuth(ctx, s, c)
	return st, err
}

func readAuth(ctx context.Context, s *server, c *clientv3.Client) (lines []string, err error) {
	users, err := c.UserList(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range users.Users {
		user, err := c.UserGet(ctx, name)
		if err != nil {
			return nil, err
		}
		lines = append(lines, fmt.Sprintf("user %s %q", name, user.Roles))
	}
	roles, err := c.RoleList(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range roles.Roles {
		role, err := c.RoleGet(ctx, name)
		if err != nil {
			return nil, err
		}
		line := "role " + name
		for _, p := range role.Perm {
			line += fmt.Sprintf(" %s %q-%q", p.PermType, p.Key, p.RangeEnd)
		}
		lines = append(lines, line)
	}
	// etcd 3.4 has no call for the status of authentication.
	anonymous, err := dial("", s)
	if err != nil {
		return nil, err
	}
	defer anonymous.Close()
	if _, err = revision(ctx, anonymous); errors.Is(err, rpctypes.ErrUserEmpty) {
		return append(lines, "enabled"), nil
	}
	return lines, err
}
