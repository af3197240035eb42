package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"

	"coldplane/report"
)

// A statusError is an error that clients know by its reason.
type statusError struct {
	code    int
	reason  metav1.StatusReason
	message string
	details *metav1.StatusDetails
}

func (e *statusError) Error() string { return e.message }

func failure(code int, reason metav1.StatusReason, format string, args ...any) *statusError {
	return &statusError{code: code, reason: reason, message: fmt.Sprintf(format, args...)}
}

var (
	errUnauthorized = failure(http.StatusUnauthorized, metav1.StatusReasonUnauthorized, "Unauthorized")
	errReadOnly     = failure(http.StatusForbidden, metav1.StatusReasonForbidden, "coldplane serves a read-only copy of the cluster")
	errNotRunning   = failure(http.StatusForbidden, metav1.StatusReasonForbidden, "coldplane serves a read-only copy of the cluster, with nothing running to connect to")
	errNoRoute      = failure(http.StatusNotFound, metav1.StatusReasonNotFound, "the server could not find the requested resource")
	errNoOpenAPI    = failure(http.StatusNotFound, metav1.StatusReasonNotFound, "coldplane serves a read-only copy of the cluster, without OpenAPI schemas")
)

func badRequest(format string, args ...any) error {
	return failure(http.StatusBadRequest, metav1.StatusReasonBadRequest, format, args...)
}

func notFound(res *resource, name string) error {
	e := failure(http.StatusNotFound, metav1.StatusReasonNotFound, "%s %q not found", res.gvr.GroupResource(), name)
	e.details = &metav1.StatusDetails{Name: name, Group: res.gvr.Group, Kind: res.Resource}
	return e
}

func writeStatus(w http.ResponseWriter, err error) {
	e, ok := errors.AsType[*statusError](err)
	if !ok {
		e = failure(http.StatusInternalServerError, metav1.StatusReasonInternalError, "%v", err)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(e.code)
	_ = writeJSON(w, metav1.Status{ // a Status always marshals
		TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"},
		Status:   metav1.StatusFailure, Code: int32(e.code), Reason: e.reason, Message: report.Visible(e.message, 0), Details: e.details,
	})
}

const (
	maxWarnings    = 5
	maxWarningText = 500
)

// warn adds a warning that kubectl prints. It has no effect once the response has begun.
func warn(w http.ResponseWriter, format string, args ...any) {
	have := w.Header().Values("Warning")
	if len(have) >= maxWarnings {
		return
	}
	text, err := utilnet.NewWarningHeader(299, "", report.Visible(fmt.Sprintf(format, args...), maxWarningText))
	if err == nil && !slices.Contains(have, text) {
		w.Header().Add("Warning", text)
	}
}

// params reads the parameters of a query and keeps the first error.
type params struct {
	url.Values
	err error
}

// flag reads a boolean as an API server does: anything but "0" and "false" is true.
func (p *params) flag(name string) bool {
	yes, err := strconv.ParseBool(p.Get(name))
	return p.Has(name) && (yes || err != nil)
}

// number reads a number that is not negative. It is -1 if the query has none.
func (p *params) number(name string) int64 {
	if p.Get(name) == "" {
		return -1
	}
	n, err := strconv.ParseInt(p.Get(name), 10, 64)
	if (err != nil || n < 0) && p.err == nil {
		p.err = badRequest("invalid %s %q: must be a number that is not negative", name, p.Get(name))
	}
	return n
}
