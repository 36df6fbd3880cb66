// nats.js 2: the JetStream API that version 3 no longer has, and a service.

import { connect, consumerOpts, createInbox } from "nats";
import { read, repeat } from "./progress.js";

/** @typedef {{servers: string, user: string, pass: string}} Login */

/**
 * @param {Login} login
 * @returns {Promise<void>}
 */
export async function legacyClicks(login) {
  const js = (await connect(login)).jetstream();
  const push = await js.subscribe("clicks.>", consumerOpts().deliverTo(createInbox()));
  void read("legacy ephemeral push", push, (message) => message.ack());
  void read("legacy ordered", await js.subscribe("clicks.>", consumerOpts().orderedConsumer()));
  const pull = await js.pullSubscribe("clicks.>", consumerOpts().durable("funnel").ackExplicit());
  void read("legacy pull", pull, (message) => message.ack());
  void repeat("legacy pull requests", 10, async () => pull.pull({ batch: 50, expires: 10_000 }));
}

/**
 * @param {Login} login
 * @returns {Promise<void>}
 */
export async function service(login) {
  const client = await connect(login);
  const instance = await client.services.add({ name: "pages", version: "1.0.0" });
  void read("service", instance.addEndpoint("render"), (request) => request.respond(request.data));
  void repeat("requests", 1, () => client.request("render", "{}", { timeout: 5000 }));
}
