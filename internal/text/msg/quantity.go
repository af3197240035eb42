package msg

import (
	"math"
	"strconv"
	"time"
)

// Duration writes a duration in the one unit that says enough of it: "1.5 s", "93 min", "12 days".
func Duration(d time.Duration) Text {
	switch {
	case d < 0 && d > math.MinInt64:
		return "-" + Duration(-d)
	case d == 0:
		return Text("0 s")
	case d < time.Second:
		return Plain(strconv.FormatFloat(math.Ceil(d.Seconds()*1000), 'f', -1, 64) + " ms")
	case d < 10*time.Second:
		return Sprintf("%s s", strconv.FormatFloat(d.Round(100*time.Millisecond).Seconds(), 'f', -1, 64))
	case d < 2*time.Minute:
		return Sprintf("%d s", d/time.Second)
	case d < 3*time.Hour:
		return Sprintf("%d min", d/time.Minute)
	case d < 72*time.Hour:
		return Sprintf("%d h", d/time.Hour)
	}
	return Sprintf("%d days", d/(24*time.Hour))
}

// Times says how often something happened: "once", "3 times".
func Times(n int) Text {
	if n == 1 {
		return Text("once")
	}
	return Sprintf("%d times", n)
}
