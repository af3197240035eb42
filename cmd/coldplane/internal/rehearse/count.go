//go:build linux

package rehearse

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
)

// count compares the number of objects of each type with what the API server lists before any write of its own.
func (d *drill) count(minor int) error {
	step := d.step(d.backup.Path, "objects")
	var total int64
	var faults []string
	for _, t := range storedTypes(d.objects) {
		if t.stats.Leased == t.stats.Live {
			d.omit("The %s, which expire.", t.Name())
			continue
		}
		revision, locked := d.db.Store.Current(), d.tellLocked(step, t)
		d.backup.Unread += locked
		if locked == t.stats.Live {
			continue
		} else if locked > 0 {
			revision = d.locked.revision
		}
		if slices.ContainsFunc(d.objects.CRDs().Items, func(c objects.Object[objects.CRD]) bool {
			return c.Value.Metadata.Name == t.Name() && c.Value.Spec.Conversion.Strategy == "Webhook"
		}) {
			d.omit("The conversion webhook of %s.", t.Name())
		}
		switch listed, unconverted, err := (lister{d.rehearsal, d.api, d.server}).read(t.Type, revision); {
		case err != nil && statusOf(err) == 0:
			if d.await(d.server, time.Second, func() error { return err }) == errExited && limitReached(d.server) != "" {
				step.doubt("%s", limitReached(d.server))
				return errStopped
			}
			return err
		case needsConversion(err):
			step.doubt("The %s (%d) cannot be listed without their conversion webhook.", t.Name(), t.stats.Live)
		case statusOf(err) == http.StatusTooManyRequests:
			step.doubt("The API server is too busy to list the %s.", t.Name())
		case statusOf(err) == http.StatusNotFound && retired(t.stats, minor):
			d.omit("The %s (%d), which are left over from an API that no longer exists.", t.Name(), t.stats.Live)
		case statusOf(err) == http.StatusNotFound:
			d.backup.Unread += t.stats.Live - locked
			d.tellUnserved(step, t)
		case err != nil:
			faults = append(faults, fmt.Sprintf("The %s cannot be listed: %v.", t.Name(), err))
		default:
			if unconverted {
				d.gap(step, gapConversion+t.Name(), "The %s (%d) were read but not converted, because their conversion webhook cannot be reached.", t.Name(), listed)
			}
			d.backup.Types, total = append(d.backup.Types, Count{t.Name(), t.stats.Live, listed, locked}), total+listed
			if listed != t.stats.Live-locked {
				faults = append(faults, fmt.Sprintf("The API server lists %d of %d %s.", listed, t.stats.Live-locked, t.Name()))
			}
		}
	}
	if faults != nil {
		d.fail(step, "%s", strings.Join(faults, " "))
	} else {
		step.pass("It lists %d objects of %d types, as many as are stored of those.", total, len(d.backup.Types))
	}
	return nil
}

// tellLocked names the objects of a type that were taken out of the copy, and returns their number.
func (d *drill) tellLocked(step *Step, t storedType) (total int64) {
	counts := d.locked.counts[t.stats.Type]
	for _, why := range slices.Sorted(maps.Keys(counts)) {
		total += counts[why]
		switch what := fmt.Sprintf("The %s (%d) were not decrypted", t.Name(), counts[why]); why {
		case inKMS:
			d.gap(step, gapKMS, "%s, because a KMS has their keys and cannot be reached.", what)
		case noKeys:
			d.gap(step, gapNoKeys, "%s. Pass their keys with --encryption-config.", what)
		case maskedKeys:
			d.gap(step, gapNoKeys, "%s, because their keys are masked. Pass the original file with --encryption-config.", what)
		default:
			step.doubt("%s, because they are scrubbed.", what)
		}
	}
	return total
}

const crdType = "apiextensions.k8s.io/customresourcedefinitions"

// tellUnserved says why the API server does not know a stored type.
func (d *drill) tellUnserved(step *Step, t storedType) {
	what := fmt.Sprintf("The %s (%d)", t.Name(), t.stats.Live)
	switch {
	case !strings.Contains(t.stats.Type, "."): // the keys of a built-in type have no group
		d.gap(step, gapNotServed+t.Name(), "%s are not served. Pass the API server's --feature-gates and --runtime-config.", what)
	case d.objects.Has(keysOf(d.objects, crdType) + t.Name()):
		d.gap(step, gapNotServed+t.Name(), "%s are not served: their CRD serves no version, or was not decrypted.", what)
	default:
		d.gap(step, gapNoCRD+t.Name(), "%s are not served, because the backup has no CRD for them.", what)
	}
}

// retired reports a type that a minor version can decode in none of its stored forms.
func retired(stored etcdstore.TypeStats, minor int) bool {
	return len(stored.Formats) > 0 && !slices.ContainsFunc(stored.Formats, func(f etcdstore.FormatStats) bool {
		presence, _ := releases.Decodable(f.APIVersion, f.Kind, minor)
		return presence != releases.Removed
	})
}
