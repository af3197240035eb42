//go:build linux

package collect

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"testing"
)

func TestNodeName(t *testing.T) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ what, host, first, credential, flags, want string }{
		{"as it joined", "w1", "w1", "w1", "", "w1"},
		{"with a domain", "w1", "w1", "w1.example", "", "w1.example"},
		{"renamed host", "new", "w1", "w1", "", "w1"},
		{"another node's kubelet.conf", "W1", "w1", "cp1", "", "w1"},
		{"named by the cloud", "w1", "w1", "i-0abc", "--cloud-provider=aws", "i-0abc"},
		{"named by a flag", "w1", "w1", "cp1", "--hostname-override=chosen", "chosen"},
	} {
		template := &x509.Certificate{Subject: pkix.Name{CommonName: c.first + "@1780000000"}}
		der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
		if err != nil {
			t.Fatal(err)
		}
		n := newTree(t)
		n.put("etc/hostname", c.host+"\n")
		n.put("etc/kubernetes/kubelet.conf", "users:\n- name: system:node:"+c.credential+"\n")
		n.put("var/lib/kubelet/kubeadm-flags.env", "KUBELET_KUBEADM_ARGS="+c.flags+"\n")
		n.put("var/lib/kubelet/pki/kubelet.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
		if got, err := NodeName(n.dir); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v, want %q", c.what, got, err, c.want)
		}
	}
}

func TestNodeNameOfAWorkerThatNeverJoined(t *testing.T) {
	n := newTree(t)
	n.put("etc/hostname", "w1\n")
	n.put("etc/kubernetes/kubelet.conf", "users:\n- name: system:node:cp1\n")
	if got, err := NodeName(n.dir); err != nil || got != "w1" {
		t.Errorf("got %q, %v, want w1", got, err)
	}
	n.put("var/lib/kubelet/config.yaml", "")
	if got, err := NodeName(n.dir); err != nil || got != "cp1" {
		t.Errorf("with an emptied config.yaml: got %q, %v, want cp1", got, err)
	}
}
