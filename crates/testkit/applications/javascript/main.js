// Healthy applications that use nats.js. A rejected promise ends the process.

import { env, stdout } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { URL } from "node:url";
import { AckPolicy, jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import { Objm } from "@nats-io/obj";
import { connect, createInbox } from "@nats-io/transport-node";
import { legacyClicks, service } from "./legacy.js";
import { read, repeat } from "./progress.js";

const url = new URL(env.APP_URL ?? "");
const login = { servers: url.host, user: url.username, pass: url.password };

/** @returns {Promise<void>} */
async function clicks() {
  const manager = await jetstreamManager(await connect(login));
  const js = manager.jetstream();
  await manager.streams.add({ name: "CLICKS", subjects: ["clicks.>"], num_replicas: 3, max_msgs: 200 });
  void repeat("publish to a ring buffer", 0.5, () => js.publish("clicks.home", "{}"));

  const ack_policy = AckPolicy.Explicit;
  await manager.consumers.add("CLICKS", { durable_name: "stats", ack_policy });
  await manager.consumers.add("CLICKS", { name: "live", ack_policy, deliver_subject: createInbox() });
  // Right after creating a replicated consumer, 2.10 can answer "temporarily unavailable".
  await sleep(2000);

  const pull = await js.consumers.get("CLICKS", "stats");
  void read("pull", await pull.consume(), (message) => message.ack());

  const push = await js.consumers.getPushConsumer("CLICKS", "live");
  void read("push", await push.consume(), (message) => message.ack());

  const ordered = await js.consumers.get("CLICKS");
  void read("ordered", await ordered.consume());
}

/** @returns {Promise<void>} */
async function stores() {
  const client = await connect(login);
  const bucket = await new Kvm(client).create("flags");
  void read("KV watcher", await bucket.watch());
  void repeat("KV", 2, async (round) => {
    await bucket.put(`flag${round % 10}`, "on");
    await bucket.get(`flag${round % 12}`);
  });
  const store = await new Objm(client).create("avatars");
  void repeat("object store", 30, async (round) => {
    const name = `avatar${round % 3}`;
    await store.putBlob({ name }, new Uint8Array(200_000));
    await store.getBlob(name);
  });
}

await clicks();
await legacyClicks(login);
await stores();
await service(login);
stdout.write("ready\n");
