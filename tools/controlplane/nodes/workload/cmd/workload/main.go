// Command workload is what the test pods on real nodes run. Without -serve it only waits, as a pod's sandbox does.
//
// With -serve it answers on port 8080:
//
//	/ready           200 once -ready-after has passed
//	/work?ms=N       200 after N ms of CPU time, with the pod's name in the header X-Pod
//	/metrics         the histogram of how long /work took
//	/load?cores=X    from now on use X cores, at most 1
//	/load?jobs=X     from now on use X cores, at most 1, for jobs of 10 ms that arrive at random
//	/load?io=X       from now on wait for the disk for the share X of the time, rewriting one block of a file
//	/load?memory=N   from now on keep reading a file of N MiB through the page cache
//	/load?hold=N     from now on hold at least N MiB of anonymous memory
//	/load?grow=N     from now on take N MiB more of it every minute
//	/load?write=N    write a file of N MiB once, which leaves it in the page cache
//	/load?read=N     read a file of N MiB twice, which makes it active page cache
package main

import (
	"flag"
	"io"
	"log"
	"math/rand"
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
var period = 250 * time.Millisecond

const longestDelay = 2 * time.Second

var loads = map[string]func(float64){
	"cores": useCPU, "jobs": startJobs, "io": useDisk, "memory": useMemory,
	"hold": hold, "grow": grow, "write": writeOnce, "read": readTwice,
}
var amounts sync.Map
var jobsStarted sync.Once
var held, wanted float64 // MiB of anonymous memory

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

func startJobs(float64) {
	jobsStarted.Do(func() { go runJobs() })
}

// runJobs draws the arrivals that would fill one core, and takes the wanted share of them.
func runJobs() {
	const job = 10 * time.Millisecond
	for due := time.Now(); ; due = due.Add(time.Duration(rand.ExpFloat64() * float64(job))) {
		if cores, _ := amounts.Load("jobs"); rand.Float64() < cores.(float64) && time.Since(due) < longestDelay {
			time.Sleep(time.Until(due))
			compute(job)
		} else if time.Until(due) > period {
			time.Sleep(time.Until(due))
		}
	}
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

func hold(mebibytes float64) {
	for wanted = max(wanted, mebibytes); held+1 <= wanted; held++ {
		flags := syscall.MAP_ANON | syscall.MAP_PRIVATE | syscall.MAP_POPULATE
		_, err := syscall.Mmap(-1, 0, 1<<20, syscall.PROT_READ|syscall.PROT_WRITE, flags)
		check(err)
	}
}

func grow(perMinute float64) {
	hold(wanted + perMinute*period.Minutes())
}

func writeOnce(mebibytes float64) {
	amounts.Delete("write")
	file, err := os.Create("/scratch/pages")
	check(err)
	defer file.Close()
	for block := make([]byte, 1<<20); mebibytes > 0; mebibytes-- {
		_, err = file.Write(block)
		check(err)
	}
}

func readTwice(mebibytes float64) {
	amounts.Delete("read")
	useMemory(mebibytes)
	useMemory(mebibytes)
}

// waitInRing waits for ever in io_uring for a pipe that stays empty, as an idle server waits for its sockets.
func waitInRing() {
	const setup, enter, pollAdd, getEvents, entriesOffset = 425, 426, 6, 1, 0x10000000
	var parameters [30]uint32 // struct io_uring_params
	ring, _, errno := syscall.Syscall(setup, 1, uintptr(unsafe.Pointer(&parameters)), 0)
	if errno != 0 {
		log.Fatal(errno)
	}
	shared := func(offset int64) []byte {
		memory, err := syscall.Mmap(int(ring), offset, 4096, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
		check(err)
		return memory
	}
	queue, entry := shared(0), shared(entriesOffset)
	var pipe [2]int
	check(syscall.Pipe(pipe[:]))
	entry[0], entry[4], entry[28] = pollAdd, byte(pipe[0]), syscall.EPOLLIN
	queue[parameters[11]] = 1 // its tail
	for {
		syscall.Syscall6(enter, ring, 1, 1, getEvents, 0, 0)
	}
}

// keepLoading makes up for up to two seconds of delay, so that a busy machine does not lower the average load.
func keepLoading() {
	for due := time.Now().Truncate(period); ; due = due.Add(period) {
		if time.Since(due) > longestDelay {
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
	var latency histogram
	pod, err := os.Hostname()
	check(err)
	http.Handle("/metrics", &latency)
	http.HandleFunc("/ready", func(w http.ResponseWriter, _ *http.Request) {
		if time.Now().Before(ready) {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("/work", func(w http.ResponseWriter, r *http.Request) {
		defer latency.observe(time.Now())
		w.Header().Set("X-Pod", pod)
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
				http.Error(w, "expected a number for cores, jobs, io, memory, hold, grow, write or read", http.StatusBadRequest)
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
	mebibytes := flag.Float64("hold", 0, "MiB to hold from the start")
	growth := flag.Float64("grow", 0, "MiB to take every minute from the start")
	ring := flag.Bool("ring", false, "wait in io_uring")
	readyAfter := flag.Duration("ready-after", 0, "time from the start until /ready succeeds")
	linger := flag.Duration("linger", 0, "time from SIGTERM until it exits")
	flag.DurationVar(&period, "period", period, "time from one burst of load to the next")
	flag.Parse()
	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGTERM, syscall.SIGINT)
	if *serving {
		amounts.Store("cores", *cores)
		amounts.Store("io", *disk)
		amounts.Store("hold", *mebibytes)
		amounts.Store("grow", *growth)
		if *ring {
			go waitInRing()
		}
		go keepLoading()
		go serve(time.Now().Add(*readyAfter))
	}
	<-ended
	time.Sleep(*linger)
}
