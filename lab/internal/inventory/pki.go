package inventory

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

func firstCertificate(data []byte) (*x509.Certificate, error) {
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if block.Type == "CERTIFICATE" {
			return x509.ParseCertificate(block.Bytes)
		}
	}
	return nil, errors.New("no certificate")
}

func parseCertificate(data []byte) (Source, error) {
	cert, err := firstCertificate(data)
	if err != nil {
		return nil, err
	}
	s := Source{"issuer": {Value: cert.Issuer.String(), Names: []string{"issuer"}}}
	add := func(what string, value any) { s[fmt.Sprint(what, " ", value)] = Item{Value: fmt.Sprint(value)} }
	s.addFields("subject CN", nil, cert.Subject.CommonName)
	for _, group := range cert.Subject.Organization {
		add("subject O", group)
	}
	for _, name := range cert.DNSNames {
		add("SAN", name)
	}
	for _, address := range cert.IPAddresses {
		add("SAN", address)
	}
	for _, usage := range cert.ExtKeyUsage {
		add("extended key usage", usage)
	}
	s["key usage"] = Item{Value: fmt.Sprint(cert.KeyUsage &^ x509.KeyUsageKeyEncipherment)} // that comes with a key of RSA
	if cert.IsCA {
		s["CA"] = Item{Value: digest(data), Kind: Content}
	} else {
		s["renewed"] = Item{Value: digest(cert.Raw) + " until " + cert.NotAfter.Format(time.RFC3339), Kind: Renewal}
	}
	return s, nil
}

// parseKey reads a key. Only that of a leaf certificate may change in a renewal.
func parseKey(path string, data []byte) (Source, error) {
	block, _ := pem.Decode(data)
	if block == nil {
		return nil, errors.New("no key")
	}
	kind := Content
	beside, _ := os.ReadFile(strings.NewReplacer(".key", ".crt", "-key.pem", ".pem").Replace(path))
	if cert, err := firstCertificate(beside); err == nil && !cert.IsCA {
		kind = Renewal
	}
	return Source{"key": {Value: digest(data), Kind: kind}}, nil
}

// parseKubeconfig reads the first cluster and user, with the files that they name.
func parseKubeconfig(data []byte) (Source, error) {
	var config struct {
		Clusters []struct {
			Cluster struct {
				Server string
				CAFile string `json:"certificate-authority"`
				CA     []byte `json:"certificate-authority-data"`
			}
		}
		Users []struct {
			User struct {
				File        string `json:"client-certificate"`
				Certificate []byte `json:"client-certificate-data"`
			}
		}
	}
	if err := yaml.Unmarshal(data, &config); err != nil {
		return nil, err
	}
	if len(config.Clusters) == 0 || len(config.Users) == 0 {
		return nil, errors.New("no cluster or no user")
	}
	cluster, user := config.Clusters[0].Cluster, config.Users[0].User
	s, err := parseCertificate(dataOrFile(user.Certificate, user.File))
	if err != nil {
		s = Source{}
	}
	s.addFields("server", []string{"server"}, cluster.Server)
	s["CA"] = Item{Value: digest(dataOrFile(cluster.CA, cluster.CAFile)), Kind: Content}
	return s, nil
}

func dataOrFile(data []byte, file string) []byte {
	if len(data) == 0 {
		data, _ = os.ReadFile(file) // a file that is lost has no content
	}
	return data
}
