"""Healthy applications that use nats.py."""

import asyncio
import contextlib
import itertools
import os
from collections.abc import Awaitable, Callable

import nats
import nats.micro
from nats.aio.msg import Msg
from nats.js.errors import KeyNotFoundError
from nats.micro.request import Request

import workers
from progress import activity, report


def handler(name: str) -> Callable[[Msg], Awaitable[None]]:
    done = activity(name)

    async def handle(_message: Msg) -> None:
        done()

    return handle


async def ticks(url: str) -> None:
    pulled, read = activity("pull"), activity("push without a callback")
    js = (await nats.connect(url)).jetstream()
    await js.add_stream(name="TICKS", subjects=["ticks.>"], num_replicas=3)
    await js.subscribe("ticks.>", cb=handler("ephemeral push"))
    await js.subscribe("ticks.>", cb=handler("durable push"), durable="charts")
    await js.subscribe("ticks.>", cb=handler("ordered"), ordered_consumer=True)
    push = await js.subscribe("ticks.>")
    pull = await js.pull_subscribe("ticks.>", "archive")
    await workers.settle()
    while True:
        await js.publish("ticks.eur", b"1.08")
        with contextlib.suppress(asyncio.TimeoutError):
            await (await push.next_msg()).ack()
            read()
        for message in await workers.fetch(pull, 1):
            await message.ack()
            pulled()
        await asyncio.sleep(1)


async def cache(url: str) -> None:
    """Looks a key up, and stores it after a miss."""
    done = activity("KV as a cache")
    js = (await nats.connect(url)).jetstream()
    bucket = await js.create_key_value(bucket="cache")
    await workers.settle()
    watcher = await bucket.watchall()
    for number in itertools.count():
        key = f"page{number // 4}"
        try:
            await bucket.get(key)
        except KeyNotFoundError:
            await bucket.put(key, b"content")
            if await anext(watcher):
                done()
        await asyncio.sleep(0.5)


async def object_store(url: str) -> None:
    done = activity("object store")
    js = (await nats.connect(url)).jetstream()
    store = await js.create_object_store("models")
    await workers.settle()
    for number in itertools.count():
        name = f"model{number % 3}"
        await store.put(name, bytes(200_000))
        await store.get(name)
        done()
        await asyncio.sleep(30)


async def service(url: str) -> None:
    async def echo(request: Request) -> None:
        await request.respond(request.data)

    done = activity("service")
    client = await nats.connect(url)
    instance = await nats.micro.add_service(client, name="scores", version="1.0.0")
    await instance.add_endpoint(name="score", handler=echo)
    while True:
        await client.request("score", b"{}", timeout=5)
        done()
        await asyncio.sleep(1)


async def main() -> None:
    url = os.environ["APP_URL"]
    applications = [ticks, cache, object_store, service, *workers.ALL]
    report("ready")
    await asyncio.gather(*(application(url) for application in applications))


if __name__ == "__main__":
    asyncio.run(main())
