"""MQTT devices that use Eclipse Paho. Two have persistent sessions, and sleep."""

import itertools
import os
import time

from paho.mqtt.client import Client
from paho.mqtt.enums import CallbackAPIVersion

from progress import activity, report

AWAKE_SECONDS = 15


def subscriber(name: str, topic: str, session: str = "") -> Client:
    def subscribe(client: Client, *_: object) -> None:
        client.subscribe(topic, qos=1)

    done = activity(name)
    client = Client(CallbackAPIVersion.VERSION2, session, clean_session=not session)
    client.username_pw_set("devices", "devices")
    client.on_connect = subscribe
    client.on_message = lambda *_: done()
    return client


def connect(client: Client) -> None:
    client.connect("127.0.0.1", int(os.environ["MQTT_PORT"]))
    client.loop_start()
    while not client.is_connected():
        time.sleep(0.1)


def main() -> None:
    backend = subscriber("QoS 0 to 2 and retained messages", "readings/#")
    sensor = subscriber("device that stays online", "commands/#")
    connect(backend)
    connect(sensor)
    sleepers = {
        60: subscriber("device that wakes every minute", "commands/#", "lock"),
        400: subscriber("device that sleeps for minutes", "commands/#", "meter"),
    }
    report("ready")
    for second in itertools.count():
        for period, device in sleepers.items():
            if second % period == 0:
                connect(device)
            elif second % period == AWAKE_SECONDS:
                device.disconnect()
                device.loop_stop()
        retain = second % 10 == 0
        sensor.publish("readings/hall", "21", second % 3, retain).wait_for_publish()
        if second % 2 == 0:
            backend.publish("commands/all", "report", qos=1).wait_for_publish()
        time.sleep(1)


if __name__ == "__main__":
    main()
