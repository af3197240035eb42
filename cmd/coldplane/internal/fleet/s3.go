package fleet

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"os"
	"path"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// s3Attempts is how often a request is sent. Longer outages are for the next run.
const s3Attempts = 5

// errUnreachable marks a failure of the whole store and not of one file.
var errUnreachable = errors.New("no answer from the S3 endpoint")

// An s3Store is a prefix in a bucket.
type s3Store struct {
	client    *minio.Core
	bucket    string
	prefix    string // empty, or ends in a slash
	anonymous bool
}

// openS3 opens BUCKET/PREFIX with the settings in the environment.
func openS3(location string) (Store, error) {
	s := &s3Store{}
	s.bucket, s.prefix, _ = strings.Cut(location, "/")
	if s.prefix = strings.Trim(s.prefix, "/"); s.prefix != "" {
		s.prefix += "/"
	}
	if err := cmp.Or(s3utils.CheckValidBucketName(s.bucket), s3utils.CheckValidObjectNamePrefix(s.prefix)); err != nil {
		return nil, &LocationError{"s3://" + location, err.Error(), "use s3://BUCKET/PREFIX"}
	}
	endpoint, err := url.Parse(cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), "https://s3.amazonaws.com"))
	const endpointHint = "set AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL to a URL without a path, such as https://s3.example:9000"
	if err != nil || endpoint.Scheme != "http" && endpoint.Scheme != "https" || strings.Trim(endpoint.Path, "/") != "" || endpoint.User != nil {
		return nil, &LocationError{s.String(), "invalid S3 endpoint", endpointHint}
	}
	transport, err := newTransport()
	if err != nil {
		return nil, &LocationError{s.String(), err.Error(), "set AWS_CA_BUNDLE to a file of PEM certificates"}
	}
	creds, err := findCredentials(transport)
	if err != nil {
		return nil, s.explain(err)
	}
	s.anonymous = creds == nil
	s.client, err = minio.NewCore(endpoint.Host, &minio.Options{
		Creds: creds, Secure: endpoint.Scheme == "https", Transport: transport, MaxRetries: s3Attempts,
		Region: cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")),
	})
	if err != nil {
		return nil, &LocationError{s.String(), err.Error(), endpointHint}
	}
	return s, nil
}

func (s *s3Store) String() string { return "s3://" + s.bucket + "/" + s.prefix }

func (s *s3Store) List(ctx context.Context, dir string, recursive bool, visit func(Entry)) error {
	below := s.prefix
	if dir != "" {
		below += dir + "/"
	}
	for o := range s.client.ListObjectsIter(ctx, s.bucket, minio.ListObjectsOptions{Prefix: below, Recursive: recursive, FetchOwner: new(false)}) {
		if o.Err != nil {
			return s.explain(o.Err)
		}
		if !strings.HasPrefix(o.Key, below) || o.Key == below {
			continue
		}
		key, isDir := strings.CutSuffix(o.Key[len(s.prefix):], "/")
		if !isDir || !recursive {
			visit(Entry{Key: key, Dir: isDir, ModTime: o.LastModified, Version: fmt.Sprint(o.Size, " ", cmp.Or(o.ETag, o.LastModified.String()))})
		}
	}
	return ctx.Err() // a cancelled listing ends without an error
}

func (s *s3Store) Open(ctx context.Context, key string) (io.ReadCloser, error) {
	body, _, _, err := s.client.GetObject(ctx, s.bucket, s.prefix+key, minio.GetObjectOptions{})
	return body, s.explain(err)
}

func (s *s3Store) Put(ctx context.Context, key string, data []byte) error {
	_, err := s.client.Client.PutObject(ctx, s.bucket, s.prefix+key, bytes.NewReader(data), int64(len(data)), minio.PutObjectOptions{
		ContentType: mime.TypeByExtension(path.Ext(key)), DisableMultipart: true, SendContentMd5: true,
	})
	return s.explain(err)
}

// explain says where a request failed and what to try.
func (s *s3Store) explain(err error) error {
	var (
		answer    minio.ErrorResponse
		untrusted *tls.CertificateVerificationError
		network   *url.Error
		creds     *credentialsError
	)
	switch {
	case err == nil:
		return nil
	case errors.As(err, &untrusted):
		return &LocationError{s.String(), untrusted.Error(), "set AWS_CA_BUNDLE to the certificate of the endpoint's CA"}
	case errors.As(err, &network):
		return fmt.Errorf("%s: %w: %w", s, errUnreachable, err)
	case errors.As(err, &creds):
		return &LocationError{s.String(), creds.Error(), credentialsHint}
	case !errors.As(err, &answer):
	case answer.Code == minio.NoSuchBucket:
		return &LocationError{s.String(), "the bucket does not exist", "check its name and the endpoint (AWS_ENDPOINT_URL)"}
	case answer.StatusCode == http.StatusForbidden && s.anonymous:
		return &LocationError{s.String(), "access denied, and no credentials were found", credentialsHint}
	case answer.StatusCode == http.StatusForbidden, answer.StatusCode == http.StatusUnauthorized:
		return &LocationError{s.String(), fmt.Sprintf("access denied (%s)", answer.Code), "check the credentials, and that they may list, read and write there"}
	case answer.StatusCode == http.StatusMovedPermanently, answer.Code == minio.AuthorizationHeaderMalformed:
		return &LocationError{s.String(), answer.Error(), "set AWS_REGION to the bucket's region"}
	}
	return fmt.Errorf("%s: %w", s, err)
}
