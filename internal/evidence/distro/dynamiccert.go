package distro

import "encoding/json"

// DynamicCert is the file in which k3s and RKE2 cache the Secret with their supervisor's serving
// certificate. It lies in PKIDir.
const DynamicCert = "dynamic-cert.json"

// DynamicCertPEM returns the certificates in that file, or nil.
func DynamicCertPEM(file []byte) []byte {
	var secret struct {
		Data struct {
			Cert []byte `json:"tls.crt"`
		} `json:"data"`
	}
	if json.Unmarshal(file, &secret) != nil {
		return nil
	}
	return secret.Data.Cert
}
