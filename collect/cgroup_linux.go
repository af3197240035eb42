package collect

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"

	"coldplane/internal/evidence/sampled"
)

// cgroupLimits returns the CPU quotas and write limits of a process's cgroups and of those above them, in cgroup v1 or v2.
func cgroupLimits(mount string, cgroups []procfs.Cgroup) (quotas []sampled.Quota, limits []sampled.IOLimit) {
	for _, c := range cgroups {
		top := mount
		if i := slices.IndexFunc(c.Controllers, func(name string) bool { return name == "cpu" || name == "blkio" }); i >= 0 {
			top = path.Join(mount, c.Controllers[i])
		} else if c.HierarchyID != 0 {
			continue
		}
		for dir := path.Join(top, c.Path); dir == top || strings.HasPrefix(dir, top+"/"); dir = path.Dir(dir) {
			if q, ok := cpuQuota(dir); ok {
				quotas = append(quotas, q)
			}
			for _, name := range []string{"/io.max", "/blkio.throttle.write_iops_device", "/blkio.throttle.write_bps_device"} {
				for line := range strings.Lines(readText(dir + name)) {
					if !strings.Contains(line, "wbps=max") || !strings.Contains(line, "wiops=max") {
						limits = append(limits, sampled.IOLimit{File: dir + name, Line: strings.TrimSpace(line)})
					}
				}
			}
		}
	}
	return quotas, limits
}

func cpuQuota(dir string) (sampled.Quota, bool) {
	q := sampled.Quota{File: dir + "/cpu.max"}
	quotaText, periodText, v2 := strings.Cut(readText(q.File), " ")
	if !v2 {
		q.File = dir + "/cpu.cfs_quota_us"
		quotaText, periodText = readText(q.File), readText(dir+"/cpu.cfs_period_us")
	}
	quota, _ := strconv.Atoi(quotaText) // "max" or -1 without a limit
	period, _ := strconv.Atoi(periodText)
	if quota <= 0 || period <= 0 {
		return q, false
	}
	q.CPUs = float64(quota) / float64(period)
	for line := range strings.Lines(readText(dir + "/cpu.stat")) {
		switch name, value, _ := strings.Cut(strings.TrimSpace(line), " "); name {
		case "nr_periods":
			q.Periods, _ = strconv.ParseUint(value, 10, 64)
		case "nr_throttled":
			q.Throttled, _ = strconv.ParseUint(value, 10, 64)
		}
	}
	return q, true
}
