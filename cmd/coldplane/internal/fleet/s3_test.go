package fleet

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"

	"coldplane/internal/tools/testenv"
)

// useEndpoint leaves no S3 setting in the environment but a loopback endpoint.
func useEndpoint(t *testing.T, url string) {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); len(withoutCredentials([]string{v})) == 0 {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_ENDPOINT_URL", url)
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(t.TempDir(), "none"))
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(t.TempDir(), "none"))
}

func mustOpen(t *testing.T, location string) Store {
	t.Helper()
	s, err := Open(location)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// listError is the error of opening and listing a location.
func listError(t *testing.T, location string) error {
	s, err := Open(location)
	if err != nil {
		return err
	}
	return s.List(t.Context(), "", false, func(Entry) {})
}

func wantLocationError(t *testing.T, err error, text string) {
	t.Helper()
	if le, ok := errors.AsType[*LocationError](err); !ok || !strings.Contains(le.What, text) {
		t.Errorf("got %v, want a LocationError with %q", err, text)
	}
}

// startSeaweedFS starts a server with the bucket "fleet" and points the environment at it.
func startSeaweedFS(t *testing.T) {
	testenv.Tool(t, "weed")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"s3.json": `{"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
		"credentials": [{"accessKey": "test", "secretKey": "test-only"}]}]}`})
	args := []string{"server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=64", "-volume.max=30",
		"-volume.minFreeSpace=10MiB", "-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"}
	ports := make([]int, 8)
	for i := range ports {
		ports[i] = testenv.Port(t)
	}
	for i, server := range []string{"s3", "master", "volume", "filer"} {
		args = append(args, fmt.Sprintf("-%s.port=%d", server, ports[2*i]), fmt.Sprintf("-%s.port.grpc=%d", server, ports[2*i+1]))
	}
	useEndpoint(t, fmt.Sprint("http://127.0.0.1:", ports[0]))
	weed := exec.Command("weed", args...)
	var log strings.Builder
	weed.Dir, weed.Stderr, weed.Env = dir, &log, append(os.Environ(), "TMPDIR="+dir)
	if err := weed.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_, _ = weed.Process.Kill(), weed.Wait()
		if t.Failed() {
			t.Log(log.String()[max(0, log.Len()-2000):])
		}
	})
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "test-only")
	s := mustOpen(t, "s3://fleet").(*s3Store)
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		made := s.client.MakeBucket(t.Context(), "fleet", minio.MakeBucketOptions{})
		err := s.Put(t.Context(), "ready", []byte("yes"))
		if err == nil {
			return
		} else if time.Now().After(deadline) {
			t.Fatal(made, err)
		}
	}
}

func TestSlowSeaweedFS(t *testing.T) {
	startSeaweedFS(t)
	t.Run("more than one page", func(t *testing.T) {
		// A page has 1,000 keys. The source, one folder and the destination each have more.
		const many = 1010
		r := Run{Source: mustOpen(t, "s3://fleet/in"), Dest: mustOpen(t, "s3://fleet/in/out/")}
		files := map[string]string{"bad.tar": "bad", "odd +%?é.tar": "odd"}
		want := map[string]string{"bad": "error", nameOf(Entry{Key: "odd +%?é.tar"}): "odd", "folder": strings.Repeat("x", many)}
		for i := range many {
			name := fmt.Sprintf("c%04d", i)
			files[name+".tar.zst"], files["folder/logs/"+name], want[name] = name, "x", name
		}
		var uploads errgroup.Group
		uploads.SetLimit(8)
		for key, text := range files {
			uploads.Go(func() error { return r.Source.Put(t.Context(), key, []byte(text)) })
		}
		if err := errors.Join(uploads.Wait(), mustOpen(t, "s3://fleet").Put(t.Context(), "inner/other.tar", []byte("other"))); err != nil {
			t.Fatal(err)
		}
		if worked, err := do(t, r); err != nil || len(worked) != len(want) {
			t.Fatalf("%d of %d clusters: %v", len(worked), len(want), err)
		}
		wantRecords(t, r.Dest, want)
		if err := errors.Join(r.Source.Put(t.Context(), "c1009.tar.zst", []byte("C1009")), r.Source.Put(t.Context(), "folder/logs/c1009", []byte("y"))); err != nil {
			t.Fatal(err)
		}
		wantWork(t, r, "c1009", "folder")
	})
	t.Run("missing bucket", func(t *testing.T) {
		wantLocationError(t, listError(t, "s3://missing/in"), "bucket does not exist")
		t.Setenv("AWS_REGION", "us-east-1")
		_, err := do(t, Run{Source: &remote{keys: []string{"a.tar"}}, Dest: mustOpen(t, "s3://missing/out")})
		wantLocationError(t, err, "bucket does not exist")
	})
	t.Run("wrong credentials", func(t *testing.T) {
		t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
		wantLocationError(t, listError(t, "s3://fleet/in"), "SignatureDoesNotMatch")
		t.Setenv("AWS_ACCESS_KEY_ID", "")
		wantLocationError(t, listError(t, "s3://fleet/in"), "no credentials were found")
	})
}

func TestEndpointDown(t *testing.T) {
	useEndpoint(t, fmt.Sprint("http://127.0.0.1:", testenv.Port(t)))
	if err := listError(t, "s3://fleet/in"); !errors.Is(err, errUnreachable) {
		t.Error(err)
	}
}

// Each source of credentials wins over those that were set before it, over TLS.
func TestCredentials(t *testing.T) {
	signed := make(chan string, 1)
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			fmt.Fprint(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials>
<AccessKeyId>web</AccessKeyId><SecretAccessKey>x</SecretAccessKey></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
			return
		}
		signed <- r.Header.Get("Authorization")
		fmt.Fprint(w, "<ListBucketResult/>")
	}))
	defer server.Close()
	useEndpoint(t, server.URL)
	t.Setenv("AWS_REGION", "eu-west-1")
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"ca":          string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})),
		"credentials": "[default]\naws_access_key_id=default\naws_secret_access_key=x\n[ops]\naws_access_key_id=ops\naws_secret_access_key=x\n",
		"token":       "token",
		"config":      "[profile audit]\nrole_arn=arn:aws:iam::1:role/audit\nsource_profile=ops\n",
	})
	wantLocationError(t, listError(t, "s3://fleet"), "certificate")
	t.Setenv("AWS_CA_BUNDLE", filepath.Join(dir, "ca"))
	t.Setenv("AWS_PROFILE", "typo")
	wantLocationError(t, listError(t, "s3://fleet"), "AWS_PROFILE")
	t.Setenv("AWS_CONFIG_FILE", filepath.Join(dir, "config"))
	t.Setenv("AWS_PROFILE", "audit")
	wantLocationError(t, listError(t, "s3://fleet"), "the profile audit has a role_arn")
	t.Setenv("AWS_PROFILE", "")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "x")
	t.Setenv("MINIO_SECRET_KEY", "x")
	for _, c := range []struct{ variable, value, key string }{
		{"AWS_SHARED_CREDENTIALS_FILE", filepath.Join(dir, "credentials"), "default"},
		{"AWS_PROFILE", "ops", "ops"},
		{"AWS_WEB_IDENTITY_TOKEN_FILE", filepath.Join(dir, "token"), "web"},
		{"MINIO_ACCESS_KEY", "minio", "minio"},
		{"AWS_ACCESS_KEY_ID", "aws", "aws"},
	} {
		t.Setenv(c.variable, c.value)
		if err := listError(t, "s3://fleet"); err != nil {
			t.Fatal(c.variable, err)
		}
		if got := <-signed; !strings.Contains(got, "Credential="+c.key+"/") || !strings.Contains(got, "/eu-west-1/") {
			t.Errorf("with %s: %s", c.variable, got)
		}
	}
}

func TestInvalidLocations(t *testing.T) {
	useEndpoint(t, "http://127.0.0.1:1/path")
	for _, location := range []string{"", "gs://bucket", "s3://", "s3://a b/c", "s3://fleet"} {
		_, err := Open(location)
		wantLocationError(t, err, "")
	}
}
