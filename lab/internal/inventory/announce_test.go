package inventory

import "testing"

func TestAnnounces(t *testing.T) {
	change := func(source string, kind Kind, name, before, after string) Difference {
		d := Difference{Node: "cp1", Source: source}
		for item, value := range map[*Item]string{&d.Before: before, &d.After: after} {
			if value != "" {
				*item = Item{Value: value, Kind: kind}
			}
			if value != "" && name != "" {
				item.Names = []string{name}
			}
		}
		return d
	}
	var (
		lostFlag   = change(schedulerFile, Flag, "event-ttl", "2h", "")
		port       = change(schedulerFile, "", "port", "1", "2")
		dir        = change(schedulerFile, "", "path", "/old/etcd", "/new/etcd")
		url        = change(schedulerFile, Flag, "etcd-servers", "https://10.0.0.1:2379", "https://10.0.0.3:2379")
		list       = change(schedulerFile, Flag, "etcd-servers", "https://10.0.0.1,https://10.0.0.2", "https://10.0.0.3")
		registry   = change(schedulerFile, Image, "image", "10.0.0.1:5000/etcd:3.5.1", "10.0.0.3:5000/etcd:3.5.1")
		tag        = change(schedulerFile, Image, "image", "scheduler:v1.33.1", "scheduler:v1.34.3")
		renewed    = change("/pki/apiserver.crt", Renewal, "", "old", "new")
		renewedKey = change("/pki/apiserver.key", Renewal, "", "old", "new")
		lostSAN    = change("/pki/apiserver.crt", "", "", "api.example", "")
		caKey      = change("/pki/ca.key", Content, "", "old", "new")
	)
	for name, c := range map[string]struct {
		d    Difference
		s    Statement
		want bool
	}{
		"flag in words":           {lostFlag, Statement{Words: "Remove --event-ttl."}, true},
		"flag in a command":       {lostFlag, Statement{Command: "sed -i /--event-ttl=/d file"}, true},
		"longer flag":             {lostFlag, Statement{Words: "Remove --event-ttl-max."}, false},
		"rewritten file":          {lostFlag, Statement{Words: "Write kube-scheduler.yaml.", Command: "kubeadm init phase control-plane scheduler"}, false},
		"context of a diff":       {lostFlag, Statement{Diff: "  - --event-ttl=2h\n+ - --v=2"}, false},
		"other node":              {lostFlag, Statement{Node: "cp2", Words: "Remove --event-ttl."}, false},
		"from another node":       {lostFlag, Statement{Node: "cp2", Words: "Remove --event-ttl on cp1."}, true},
		"common word in a diff":   {port, Statement{Diff: "-  port: 1\n+  port: 2"}, true},
		"common word in words":    {port, Statement{Words: "Wait 2 minutes until the port is open."}, false},
		"option of a command":     {port, Statement{Command: "curl --port 9"}, false},
		"directory":               {dir, Statement{Words: "Move /old/etcd to /new/etcd."}, true},
		"path below it":           {dir, Statement{Command: "ls /old/etcd/member /new/etcd/member"}, false},
		"new address":             {url, Statement{Words: "Move cp1 from 10.0.0.1 to 10.0.0.3."}, true},
		"address in a command":    {url, Statement{Command: `sed -i 's/\b10\.0\.0\.1\b/10.0.0.3/g' file`}, true},
		"new value for another":   {url, Statement{Words: "Add the SAN 10.0.0.3."}, false},
		"longer address":          {url, Statement{Words: "Move cp1 from 10.0.0.1 to 10.0.0.31."}, false},
		"entry of a list lost":    {list, Statement{Words: "Move cp1 from 10.0.0.1 to 10.0.0.3."}, false},
		"address in an image":     {registry, Statement{Words: "Move cp1 from 10.0.0.1 to 10.0.0.3."}, false},
		"tag":                     {tag, Statement{Words: "Upgrade to v1.34.3."}, true},
		"renewal of all":          {renewed, Statement{Words: "Renew the certificates."}, true},
		"renewal covers the key":  {renewedKey, Statement{Words: "Issue apiserver.crt again."}, true},
		"renewal of another":      {renewed, Statement{Words: "Renew the certificate in admin.conf."}, false},
		"renewal for the kubelet": {renewed, Statement{Words: "Give the kubelet new credentials."}, false},
		"renewal of Leases":       {renewed, Statement{Words: "Check that they renew their Leases."}, false},
		"renewal loses a SAN":     {lostSAN, Statement{Words: "Renew apiserver.crt.", Command: "curl https://api.example"}, false},
		"SAN in words":            {lostSAN, Statement{Words: "It is no longer valid for api.example."}, true},
		"renewal replaces a CA":   {caKey, Statement{Words: "Renew the certificates."}, false},
		"CA key in words":         {caKey, Statement{Words: "Copy /pki/ca.key from cp2."}, true},
	} {
		if got := c.s.announces(c.d); got != c.want {
			t.Errorf("%s: announced is %t", name, got)
		}
	}
}
