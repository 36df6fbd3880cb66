package main

import (
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func bucket() {
	kv := must(connectJetStream("APP_URL").CreateKeyValue(ctx, jetstream.KeyValueConfig{
		Bucket: "sessions", Replicas: 3, TTL: time.Minute,
	}))
	done := activity("KV with a TTL")
	watcher := must(kv.WatchAll(ctx))
	go func() {
		for entry := range watcher.Updates() {
			if entry != nil {
				done()
			}
		}
	}()
	every(time.Second, func(round int) {
		key := fmt.Sprint("user", round*round%97)
		must(kv.Put(ctx, key, payload))
		if round%15 == 5 {
			check(kv.Delete(ctx, key))
			must(kv.Keys(ctx))
		}
	})
}

func objectStore() {
	js := connectJetStream("APP_URL")
	store := must(js.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: "invoices"}))
	done := activity("object store")
	every(20*time.Second, func(round int) {
		name := fmt.Sprint("invoice", round%4)
		must(store.PutBytes(ctx, name, make([]byte, 300_000)))
		must(store.GetBytes(ctx, name))
		done()
	})
}
