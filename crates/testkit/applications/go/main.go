// Healthy applications that use nats.go. See ../README.md.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	ctx     = context.Background()
	payload = []byte(`{"id":1}`)
)

func main() {
	orders()
	legacyOrders()
	bucket()
	objectStore()
	service()
	expiringLogins()
	acrossAccounts()
	acrossGateway()
	acrossLeafNode()
	if serverAtLeast(11) {
		messageTTLs()
	}
	if serverAtLeast(12) {
		schedules()
	}
	fmt.Println("ready")
	select {}
}

// activity announces a piece of work, and returns the function that reports each success.
func activity(name string) func() {
	fmt.Println("start", name)
	return func() { fmt.Println("done", name) }
}

// setting refuses an empty value, for which the library would choose an address of its own.
func setting(name string) string {
	value := os.Getenv(name)
	if value == "" {
		log.Fatalf("%s is not set", name)
	}
	return value
}

func connect(variable string) *nats.Conn {
	return must(nats.Connect(setting(variable)))
}

func connectJetStream(variable string) jetstream.JetStream {
	return must(jetstream.New(connect(variable)))
}

func serverAtLeast(wantedMinor int) bool {
	nc := connect("APP_URL")
	defer nc.Close()
	var minor int
	must(fmt.Sscanf(nc.ConnectedServerVersion(), "2.%d", &minor))
	return minor >= wantedMinor
}

func every(interval time.Duration, work func(round int)) {
	go func() {
		// Until the other servers know the subscriptions of a new stream, requests have no responders.
		time.Sleep(time.Second)
		for round := 0; ; round++ {
			work(round)
			time.Sleep(interval)
		}
	}()
}

func keepPublishing(js jetstream.JetStream, subject string) {
	every(time.Second, func(int) { must(js.Publish(ctx, subject, payload)) })
}

func consume(name string, stream jetstream.Stream, config jetstream.ConsumerConfig) {
	done := activity(name)
	consumer := must(stream.CreateConsumer(ctx, config))
	// On 2.10 an immediate pull request can be lost, and an ephemeral consumer expires before the next.
	time.Sleep(500 * time.Millisecond)
	must(consumer.Consume(func(msg jetstream.Msg) {
		check(msg.Ack())
		done()
	}))
}

func check(err error) {
	if err != nil {
		// The harness shows the end of the output, so the error comes last.
		log.Fatalf("%s%v", debug.Stack(), err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
