package fleet

import (
	"cmp"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"gopkg.in/ini.v1"
)

const credentialsHint = "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE"

// metadataTimeout bounds a request for the role of an instance or a container.
const metadataTimeout = 2 * time.Second

// A credentialsError is the failure of a source of credentials that the user chose.
type credentialsError struct {
	source string
	err    error
}

func (e *credentialsError) Error() string {
	return "no credentials from " + e.source + ": " + e.err.Error()
}
func (e *credentialsError) Unwrap() error { return e.err }

// findCredentials returns the first credentials that there are, or nil. Unlike
// minio's chain, it does not pass over a source that was chosen and fails, and it
// asks the metadata service at most once.
func findCredentials(transport http.RoundTripper) (*credentials.Credentials, error) {
	remote := &http.Client{Transport: transport, Timeout: stallTimeout}
	local := &http.Client{Transport: &http.Transport{}, Timeout: metadataTimeout} // never through a proxy
	for _, source := range []struct {
		provider credentials.Provider
		chosenBy string // the variable that asks for it
		always   bool   // it is tried without that too
	}{
		{&credentials.EnvAWS{}, "", true},
		{&credentials.EnvMinio{}, "", true},
		{&credentials.IAM{Client: remote, Endpoint: cmp.Or(os.Getenv("AWS_ENDPOINT_URL_STS"), os.Getenv("AWS_ENDPOINT_URL"))}, "AWS_WEB_IDENTITY_TOKEN_FILE", false},
		{&credentials.FileAWSCredentials{}, "AWS_PROFILE", true},
		{&credentials.IAM{Client: local}, "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", false},
		{&credentials.IAM{Client: local}, "AWS_CONTAINER_CREDENTIALS_FULL_URI", false},
		{&credentials.IAM{Client: local}, "", !strings.EqualFold(os.Getenv("AWS_EC2_METADATA_DISABLED"), "true")},
	} {
		chosen := os.Getenv(source.chosenBy) != ""
		if !chosen && !source.always {
			continue
		}
		creds := credentials.New(source.provider)
		switch v, err := creds.GetWithContext(&credentials.CredContext{Client: remote}); {
		case err != nil && chosen:
			return nil, &credentialsError{source.chosenBy, err}
		case err == nil && v.AccessKeyID != "" && v.SecretAccessKey != "":
			return creds, nil
		case source.chosenBy == "AWS_PROFILE":
			if err := refuseRole(cmp.Or(os.Getenv("AWS_PROFILE"), "default")); err != nil {
				return nil, &credentialsError{source.chosenBy, err}
			}
		}
	}
	return nil, nil
}

// refuseRole is the error for a profile that asks for a role: any other identity would be the wrong one.
func refuseRole(profile string) error {
	home, _ := os.UserHomeDir() // without one, only the variables name files
	files, err := ini.LoadSources(ini.LoadOptions{Loose: true, SkipUnrecognizableLines: true},
		cmp.Or(os.Getenv("AWS_CONFIG_FILE"), filepath.Join(home, ".aws", "config")),
		cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), filepath.Join(home, ".aws", "credentials")))
	if err != nil || !files.Section(profile).HasKey("role_arn") && !files.Section("profile "+profile).HasKey("role_arn") {
		return nil
	}
	return fmt.Errorf(`the profile %s has a role_arn, and coldplane does not assume roles. Take the role's keys from: aws configure export-credentials --format env`, profile)
}

// withoutCredentials is an environment without the settings of S3.
func withoutCredentials(environ []string) []string {
	return slices.DeleteFunc(environ, func(v string) bool {
		v = strings.ToUpper(v)
		return strings.HasPrefix(v, "AWS_") || strings.HasPrefix(v, "MINIO_")
	})
}
