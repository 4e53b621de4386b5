// Fencing finds a mistake with the lab: after a pause, two workers hold one
// lock.
//
//	go run ./fencing
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"

	"praetorlab"
)

// A ledger is what the lock protects.
type ledger struct {
	checksFence bool
	highest     uint64
	entry       string
}

func (l *ledger) write(entry string, fence uint64) {
	if l.checksFence && fence < l.highest {
		return
	}
	l.highest, l.entry = fence, entry
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func put(url, body string, into any) http.Header {
	request := must(http.NewRequest(http.MethodPut, url, strings.NewReader(body)))
	request.Close = true
	answer := must(http.DefaultClient.Do(request))
	defer answer.Body.Close()
	check(json.NewDecoder(answer.Body).Decode(into))
	return answer.Header
}

// acquire takes the lock through this agent, and returns its fencing number.
func acquire(agent string) uint64 {
	var session struct{ ID string }
	put("http://"+agent+"/v1/session/create", `{"TTL": "10s"}`, &session)
	var holds bool
	header := put("http://"+agent+"/v1/kv/ledger?acquire="+session.ID, "", &holds)
	if !holds {
		log.Fatal("another session holds the lock")
	}
	return must(strconv.ParseUint(header.Get("X-Praetor-Fence"), 10, 64))
}

func lastEntry(book ledger) string {
	lab := must(praetorlab.Start("-clients=2"))
	first := acquire(must(lab.Address("d")))
	// The first worker's machine stands still just before it writes.
	check(lab.Do("pause d", "skip 1m"))
	book.write("second", acquire(must(lab.Address("e"))))
	check(lab.Do("resume d"))
	book.write("first", first)
	check(lab.Close())
	return book.entry
}

func main() {
	careless, careful := lastEntry(ledger{}), lastEntry(ledger{checksFence: true})
	fmt.Printf("without the fencing number the %s worker writes last\n", careless)
	fmt.Printf("with the fencing number the %s worker writes last\n", careful)
	if careful != "second" {
		os.Exit(1)
	}
}
