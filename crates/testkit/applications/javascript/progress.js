// Reports work on standard output, as ../README.md describes.

import { stdout } from "node:process";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * Announces a piece of work, and returns the function that reports each success.
 * @param {string} name
 * @returns {() => void}
 */
function activity(name) {
  stdout.write(`start ${name}\n`);
  return () => stdout.write(`done ${name}\n`);
}

/**
 * @param {string} name
 * @param {number} seconds the pause between two rounds
 * @param {(round: number) => Promise<unknown>} work
 * @returns {Promise<never>}
 */
export async function repeat(name, seconds, work) {
  const done = activity(name);
  // Until the other servers know the subscriptions of a new stream, requests have no responders.
  await sleep(1000);
  for (let round = 0; ; round++) {
    await work(round);
    done();
    await sleep(seconds * 1000);
  }
}

/**
 * @template T
 * @param {string} name
 * @param {AsyncIterable<T>} messages
 * @param {(message: T) => void} [handle]
 * @returns {Promise<never>}
 */
export async function read(name, messages, handle) {
  const done = activity(name);
  for await (const message of messages) {
    handle?.(message);
    done();
  }
  throw new Error(`${name} has ended`);
}
