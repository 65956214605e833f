// Command workload is what the test pods on real nodes run. Without -serve it only waits, as a pod's sandbox does.
//
// With -serve it answers on port 8080:
//
//	/ready           200 once -ready-after has passed
//	/work?ms=N       200 after N ms of CPU time
//	/load?cores=X    from now on use X cores, at most 1
//	/load?io=X       from now on wait for the disk for the share X of the time, rewriting one block of a file
//	/load?memory=N   from now on keep reading a file of N MiB through the page cache
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"time"
	"unsafe"
)

// All pods begin their work at multiples of the period, so those on one CPU wait for each other even at a low load.
const period = 250 * time.Millisecond

var loads = map[string]func(float64){"cores": useCPU, "io": useDisk, "memory": useMemory}
var amounts sync.Map

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func threadTime() time.Duration {
	const clockThreadCPUTime = 3
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockThreadCPUTime, uintptr(unsafe.Pointer(&now)), 0)
	return time.Duration(now.Nano())
}

func compute(amount time.Duration) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for end := threadTime() + amount; threadTime() < end; {
	}
}

func useCPU(cores float64) {
	compute(time.Duration(cores * float64(period)))
}

func useDisk(share float64) {
	file, err := os.OpenFile("/scratch/block", os.O_CREATE|os.O_WRONLY|syscall.O_DIRECT|syscall.O_DSYNC, 0o600)
	check(err)
	defer file.Close()
	// Direct IO needs memory that is aligned to a page.
	block, err := syscall.Mmap(-1, 0, 4096, syscall.PROT_READ, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	check(err)
	defer syscall.Munmap(block)
	for began := time.Now(); time.Since(began).Seconds() < share*period.Seconds(); {
		_, err = file.WriteAt(block, 0)
		check(err)
	}
}

func useMemory(mebibytes float64) {
	file, err := os.OpenFile("/scratch/pages", os.O_CREATE|os.O_RDWR, 0o600)
	check(err)
	defer file.Close()
	check(file.Truncate(int64(mebibytes) << 20))
	_, err = io.Copy(io.Discard, file)
	check(err)
}

// keepLoading makes up for up to two seconds of delay, so that a busy machine does not lower the average load.
func keepLoading() {
	for due := time.Now().Truncate(period); ; due = due.Add(period) {
		if time.Since(due) > 2*time.Second {
			due = time.Now().Truncate(period)
		}
		time.Sleep(time.Until(due))
		for name, amount := range amounts.Range {
			if amount.(float64) > 0 {
				loads[name.(string)](amount.(float64))
			}
		}
	}
}

func serve(ready time.Time) {
	http.HandleFunc("/ready", func(w http.ResponseWriter, _ *http.Request) {
		if time.Now().Before(ready) {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("/work", func(w http.ResponseWriter, r *http.Request) {
		amount, err := time.ParseDuration(r.FormValue("ms") + "ms")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		}
		compute(amount)
	})
	http.HandleFunc("/load", func(w http.ResponseWriter, r *http.Request) {
		for name := range r.URL.Query() {
			amount, err := strconv.ParseFloat(r.FormValue(name), 64)
			if err != nil || loads[name] == nil {
				http.Error(w, "expected a number for cores, io or memory", http.StatusBadRequest)
				return
			}
			amounts.Store(name, amount)
		}
	})
	check(http.ListenAndServe(":8080", nil))
}

func main() {
	serving := flag.Bool("serve", false, "serve on port 8080 and generate load")
	cores := flag.Float64("cores", 0, "cores to use from the start")
	disk := flag.Float64("io", 0, "share of the time to wait for the disk from the start")
	readyAfter := flag.Duration("ready-after", 0, "time from the start until /ready succeeds")
	linger := flag.Duration("linger", 0, "time from SIGTERM until it exits")
	flag.Parse()
	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGTERM, syscall.SIGINT)
	if *serving {
		amounts.Store("cores", *cores)
		amounts.Store("io", *disk)
		go keepLoading()
		go serve(time.Now().Add(*readyAfter))
	}
	<-ended
	time.Sleep(*linger)
}
