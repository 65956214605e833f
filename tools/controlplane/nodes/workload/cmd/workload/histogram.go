package main

import (
	"fmt"
	"math"
	"net/http"
	"sync"
	"time"
)

// The default buckets of Prometheus' client libraries. Importing one would also enlarge every pod's sandbox.
var bounds = [...]float64{.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, math.Inf(1)}

type histogram struct {
	lock    sync.Mutex
	counts  [len(bounds)]int
	seconds float64
}

func (h *histogram) observe(began time.Time) {
	seconds := time.Since(began).Seconds()
	h.lock.Lock()
	defer h.lock.Unlock()
	h.seconds += seconds
	for at, bound := range bounds {
		if seconds <= bound {
			h.counts[at]++
		}
	}
}

func (h *histogram) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	const name = "http_request_duration_seconds"
	h.lock.Lock()
	defer h.lock.Unlock()
	w.Header().Set("Content-Type", "text/plain; version=0.0.4")
	fmt.Fprintf(w, "# TYPE %s histogram\n", name)
	for at, bound := range bounds {
		fmt.Fprintf(w, "%s_bucket{le=\"%g\"} %d\n", name, bound, h.counts[at])
	}
	fmt.Fprintf(w, "%s_sum %g\n%s_count %d\n", name, h.seconds, name, h.counts[len(bounds)-1])
}
