package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func orders() {
	js := connectJetStream("APP_URL")
	stream := must(js.CreateStream(ctx, jetstream.StreamConfig{
		Name: "ORDERS", Subjects: []string{"orders.>"}, Replicas: 3,
	}))
	keepPublishing(js, "orders.new")
	consume("durable pull", stream, jetstream.ConsumerConfig{Durable: "billing"})
	consume("ephemeral pull", stream, jetstream.ConsumerConfig{})

	read := activity("ordered")
	ordered := must(stream.OrderedConsumer(ctx, jetstream.OrderedConsumerConfig{}))
	must(ordered.Consume(func(jetstream.Msg) { read() }))

	pushed := activity("push")
	push := must(stream.CreatePushConsumer(ctx, jetstream.ConsumerConfig{
		Durable: "mailer", DeliverSubject: nats.NewInbox(),
	}))
	must(push.Consume(func(msg jetstream.Msg) {
		check(msg.Ack())
		pushed()
	}))

	polled := activity("polling")
	poller := must(stream.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "poller"}))
	every(20*time.Second, func(int) {
		batch := must(poller.FetchNoWait(100))
		for msg := range batch.Messages() {
			check(msg.Ack())
			polled()
		}
		check(batch.Error())
	})
}

func legacyOrders() {
	js := must(connect("APP_URL").JetStream())
	must(js.AddStream(&nats.StreamConfig{
		Name: "PARCELS", Subjects: []string{"parcels.>"}, Replicas: 3, Retention: nats.InterestPolicy,
	}))
	handler := func(name string) nats.MsgHandler {
		done := activity(name)
		return func(*nats.Msg) { done() }
	}
	must(js.Subscribe("orders.>", handler("legacy ephemeral push")))
	must(js.Subscribe("orders.>", handler("legacy ordered"), nats.OrderedConsumer()))
	must(js.Subscribe("parcels.>", handler("legacy push with interest retention")))
	courier := handler("legacy queue group")
	for range 2 {
		must(js.QueueSubscribe("parcels.>", "couriers", courier))
	}

	done := activity("legacy pull")
	pull := must(js.PullSubscribe("parcels.>", "labels"))
	every(0, func(int) {
		batch, err := pull.Fetch(10)
		if !errors.Is(err, nats.ErrTimeout) {
			check(err)
		}
		for _, msg := range batch {
			check(msg.Ack())
			done()
		}
	})
	every(time.Second, func(int) { must(js.Publish("parcels.sent", payload)) })
}

// Messages with different TTLs expire out of order, which leaves interior deletes.
func messageTTLs() {
	js := connectJetStream("APP_URL")
	stream := must(js.CreateStream(ctx, jetstream.StreamConfig{
		Name: "OFFERS", Subjects: []string{"offers.>"}, Replicas: 3, AllowMsgTTL: true,
	}))
	must(js.Publish(ctx, "offers.standing", payload))
	every(200*time.Millisecond, func(round int) {
		ttl := time.Duration(5+round*7%40) * time.Second
		must(js.Publish(ctx, fmt.Sprint("offers.", round%50), payload, jetstream.WithMsgTTL(ttl)))
	})
	consume("message TTLs", stream, jetstream.ConsumerConfig{Durable: "shop"})
}

func schedules() {
	js := connectJetStream("APP_URL")
	stream := must(js.CreateStream(ctx, jetstream.StreamConfig{
		Name: "REMINDERS", Subjects: []string{"reminders.>"}, Replicas: 3,
		Retention: jetstream.WorkQueuePolicy, AllowMsgSchedules: true,
	}))
	delays := []time.Duration{20 * time.Second, 2 * time.Minute, 24 * time.Hour}
	every(5*time.Second, func(round int) {
		due := time.Now().UTC().Add(delays[round%len(delays)])
		msg := nats.NewMsg(fmt.Sprint("reminders.scheduled.", round))
		msg.Header.Set("Nats-Schedule", "@at "+due.Format(time.RFC3339))
		msg.Header.Set("Nats-Schedule-Target", "reminders.due")
		must(js.PublishMsg(ctx, msg))
	})
	consume("schedules", stream, jetstream.ConsumerConfig{Durable: "sender", FilterSubject: "reminders.due"})
}
