"""Workers that take their time, and keep up with their queues."""

import asyncio
import contextlib
from dataclasses import dataclass

import nats
from nats.aio.msg import Msg
from nats.js import JetStreamContext
from nats.js.api import ConsumerConfig, RetentionPolicy

from progress import activity


@dataclass
class Queue:
    js: JetStreamContext
    subject: str
    pull: JetStreamContext.PullSubscription

    async def add(self, count: int) -> None:
        for _ in range(count):
            await self.js.publish(self.subject, b"job")


async def settle() -> None:
    """Lets the other servers learn the subscriptions of a new stream or consumer."""
    await asyncio.sleep(1)


async def create_queue(url: str, name: str, config: ConsumerConfig) -> Queue:
    js = (await nats.connect(url)).jetstream()
    await js.add_stream(
        name=name.upper(),
        subjects=[name],
        retention=RetentionPolicy.WORK_QUEUE,
        num_replicas=3,
    )
    pull = await js.pull_subscribe(name, "worker", config=config)
    await settle()
    return Queue(js, name, pull)


async def fetch(pull: JetStreamContext.PullSubscription, count: int) -> list[Msg]:
    with contextlib.suppress(asyncio.TimeoutError):
        return await pull.fetch(count)
    return []


async def batch_worker(url: str) -> None:
    """Fetches 200 messages, and has no pull request waiting while it works on them."""
    done = activity("batch worker")
    queue = await create_queue(url, "imports", ConsumerConfig(ack_wait=600))
    await queue.add(200)
    while True:
        for message in await fetch(queue.pull, 200):
            await asyncio.sleep(1)
            await message.ack()
            await queue.add(1)
            done()


async def serial_worker(url: str) -> None:
    """Takes one job of 100 seconds at a time."""
    done = activity("serial worker")
    config = ConsumerConfig(ack_wait=600, max_ack_pending=1)
    queue = await create_queue(url, "builds", config)
    await queue.add(5)
    while True:
        for message in await fetch(queue.pull, 1):
            await asyncio.sleep(100)
            await message.ack()
            await queue.add(1)
            done()


async def mixed_worker(url: str) -> None:
    """Extends the default ack_wait of one job to five minutes, beside short jobs."""
    done = activity("long job among short ones")
    queue = await create_queue(url, "videos", ConsumerConfig())
    while True:
        await queue.add(1)
        [long_job] = await queue.pull.fetch()
        for _ in range(300):
            await long_job.in_progress()
            await queue.add(1)
            for message in await fetch(queue.pull, 1):
                await message.ack()
                done()
            await asyncio.sleep(1)
        await long_job.ack()


async def periodic_worker(url: str) -> None:
    """Connects every two minutes, empties its queue and disconnects."""
    done = activity("periodic worker")
    queue = await create_queue(url, "digests", ConsumerConfig())
    await queue.pull.unsubscribe()
    while True:
        for _ in range(60):
            await queue.add(1)
            await asyncio.sleep(2)
        client = await nats.connect(url)
        pull = await client.jetstream().pull_subscribe(queue.subject, "worker")
        while batch := await fetch(pull, 20):
            for message in batch:
                await message.ack()
                done()
        await client.close()


ALL = [batch_worker, serial_worker, mixed_worker, periodic_worker]
