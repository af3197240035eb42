package syserr

import (
	"testing"

	"coldplane/internal/model/reason"
	"coldplane/report"
)

func TestOnlyDamageIsDamage(t *testing.T) {
	const wal = "/var/lib/etcd/member/wal"
	for text, want := range map[string]struct {
		reason report.Reason
		stray  bool
	}{
		"walpb: crc mismatch":                                 {reason.DataCorrupt, false},
		"wal: file not found":                                 {reason.DataCorrupt, false},
		"failed to open database: invalid database":           {reason.DataCorrupt, false},
		"open " + wal + "/0-0.wal: no such file or directory": {reason.DataCorrupt, false},
		"open " + wal + "/0.tmp: is a directory":              {reason.DataBlocked, true},
		"mkdir " + wal + ".tmp: file exists":                  {reason.DataBlocked, true},
		"open /tmp/etcd/member/snap/db: is a directory":       {reason.DataBlocked, false},
		"open " + wal + ": not a directory":                   {reason.DataBlocked, false},
		"fileutil: file already locked":                       {reason.DataBlocked, false},
		"failed to open database: timeout":                    {reason.DataBlocked, false},
		"open " + wal + ": permission denied":                 {reason.FileUnreadable, false},
		"open " + wal + ": operation not permitted":           {reason.FileUnreadable, false},
		"open " + wal + ": too many open files":               {reason.OpenFilesLimit, false},
		"open " + wal + "/0.tmp: read-only file system":       {reason.ReadOnly, false},
		"write " + wal + "/0.tmp: no space left on device":    {reason.DiskFull, false},
		"failed to open database: cannot allocate memory":     {reason.OutOfMemory, false},
	} {
		if got, stray := Refine(reason.DataCorrupt, text), ObstacleIn(text).Stray(); got != want.reason || stray != want.stray {
			t.Errorf("%s: %s, stray: %t", text, got, stray)
		}
	}
}
