package kubeadmmerge

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/netip"
	"slices"
	"strings"

	clientv1 "k8s.io/client-go/tools/clientcmd/api/v1"
	"sigs.k8s.io/yaml"

	"coldplane/analyze/pki"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/userinfo"
)

// Certificate returns the first certificate in a PEM file, or nil.
func Certificate(content []byte) *x509.Certificate {
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			return cert
		}
	}
	return nil
}

func (m *Merge) certificate(file string, generated []byte) ([]byte, error) {
	issued := Certificate(generated)
	if issued == nil {
		return nil, errors.New("not a certificate")
	}
	m.compare(file, Certificate(m.read(file)), issued)
	return generated, nil
}

// compare refuses a certificate that is less than the old one, which may be nil.
func (m *Merge) compare(file string, old, issued *x509.Certificate) {
	if old == nil {
		return
	}
	if was, is := identity(file, old), identity(file, issued); was != is && !isAmong(m.NewSubject, file) {
		m.refuse(file, "its subject would change from %q to %q", was, is)
	}
	if old.IsCA && !bytes.Equal(old.RawSubjectPublicKeyInfo, issued.RawSubjectPublicKeyInfo) {
		m.refuse(file, "the CA would get another key")
	}
	if lost := slices.DeleteFunc(pki.Names(old), func(name string) bool { return slices.Contains(pki.Names(issued), name) }); len(lost) > 0 {
		m.refuse(file, "it would lose the SANs %s", strings.Join(lost, ", "))
	}
}

// identity is the part of a subject that gives rights. etcd knows no groups.
func identity(file string, cert *x509.Certificate) string {
	text := "CN=" + cert.Subject.CommonName
	if !strings.Contains(file, "etcd") {
		for _, group := range slices.Sorted(slices.Values(cert.Subject.Organization)) {
			text += ",O=" + group
		}
	}
	return text
}

// A kubeconfig is a file with the entries of its current context, which may be nil.
type kubeconfig struct {
	clientv1.Config
	cluster *clientv1.Cluster
	user    *clientv1.AuthInfo
}

func parseKubeconfig(content []byte) *kubeconfig {
	k := &kubeconfig{}
	if yaml.Unmarshal(content, &k.Config) != nil {
		return k
	}
	for _, context := range k.Contexts {
		if context.Name != k.CurrentContext {
			continue
		}
		if i := slices.IndexFunc(k.Clusters, func(c clientv1.NamedCluster) bool { return c.Name == context.Context.Cluster }); i >= 0 {
			k.cluster = &k.Clusters[i].Cluster
		}
		if i := slices.IndexFunc(k.AuthInfos, func(u clientv1.NamedAuthInfo) bool { return u.Name == context.Context.AuthInfo }); i >= 0 {
			k.user = &k.AuthInfos[i].AuthInfo
		}
	}
	return k
}

func (m *Merge) kubeconfig(file string, generated []byte) ([]byte, error) {
	old, issued := parseKubeconfig(m.read(file)), parseKubeconfig(generated)
	if issued.cluster == nil || m.client(issued) == nil {
		return nil, errors.New("not a kubeconfig with a client certificate")
	}
	m.compare(file, m.client(old), m.client(issued))
	was, is := old.cluster, issued.cluster
	if was == nil || !m.isThisCluster(was) || was.Server == is.Server && was.ProxyURL == is.ProxyURL && was.TLSServerName == is.TLSServerName {
		return generated, nil
	}
	is.Server, is.ProxyURL, is.TLSServerName = was.Server, was.ProxyURL, was.TLSServerName
	m.carry(file, "server")
	return yaml.Marshal(issued.Config)
}

// client is the certificate of a kubeconfig's user, or nil.
func (m *Merge) client(k *kubeconfig) *x509.Certificate {
	switch {
	case k.user == nil:
		return nil
	case len(k.user.ClientCertificateData) > 0:
		return Certificate(k.user.ClientCertificateData)
	}
	return Certificate(m.read(k.user.ClientCertificate))
}

// isThisCluster reports a server for which the node's API server has a certificate. Any other may be
// another node or another cluster, from which the file was copied.
func (m *Merge) isThisCluster(c *clientv1.Cluster) bool {
	server, err := userinfo.Parse(c.Server)
	serving := Certificate(m.read(distro.Kubeadm.PKIDir + "/apiserver.crt"))
	if err != nil || server.Scheme != "https" || serving == nil {
		return false
	}
	if address, err := netip.ParseAddr(server.Hostname()); c.TLSServerName != "" && (err != nil || address.IsLoopback()) {
		return serving.VerifyHostname(c.TLSServerName) == nil
	}
	return serving.VerifyHostname(server.Hostname()) == nil
}
