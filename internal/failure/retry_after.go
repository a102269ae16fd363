package failure

import (
	"net/http"
	"strconv"
	"time"
)

// RetryAfter reads the value of a Retry-After header, which holds seconds or a date.
func RetryAfter(header string, now time.Time) (delay time.Duration, ok bool) {
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	if date, err := http.ParseTime(header); err == nil {
		return max(0, date.Sub(now)), true
	}
	return 0, false
}
