package main

import "github.com/nats-io/nats.go/jetstream"

func acrossAccounts() {
	external := &jetstream.ExternalStream{APIPrefix: "JS.app.API", DeliverPrefix: "deliver.reports"}
	stream := must(connectJetStream("REPORTS_URL").CreateStream(ctx, jetstream.StreamConfig{
		Name: "SALES", Replicas: 3, Sources: []*jetstream.StreamSource{{Name: "ORDERS", External: external}},
	}))
	consume("source across accounts", stream, jetstream.ConsumerConfig{Durable: "dashboard"})
}

func acrossGateway() {
	js := connectJetStream("GATEWAY_URL")
	mirror := must(js.CreateStream(ctx, jetstream.StreamConfig{
		Name: "ORDERS_COPY", Mirror: &jetstream.StreamSource{Name: "ORDERS"},
	}))
	consume("mirror across a gateway", mirror, jetstream.ConsumerConfig{Durable: "search"})
	consume("pull across a gateway", must(js.Stream(ctx, "ORDERS")), jetstream.ConsumerConfig{Durable: "remote"})
}

func acrossLeafNode() {
	edge := connectJetStream("LEAF_URL")
	must(edge.CreateStream(ctx, jetstream.StreamConfig{Name: "TILL", Subjects: []string{"till.>"}}))
	keepPublishing(edge, "till.receipt")
	stream := must(connectJetStream("APP_URL").CreateStream(ctx, jetstream.StreamConfig{
		Name: "RECEIPTS", Replicas: 3, Sources: []*jetstream.StreamSource{{Name: "TILL", Domain: "edge"}},
	}))
	consume("source from a leaf node", stream, jetstream.ConsumerConfig{Durable: "accounting"})
	hub := must(jetstream.NewWithDomain(edge.Conn(), "hub"))
	consume("pull from a leaf node", must(hub.Stream(ctx, "ORDERS")), jetstream.ConsumerConfig{Durable: "store"})
}
