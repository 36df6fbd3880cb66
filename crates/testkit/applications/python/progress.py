"""Reports work on standard output, as ../README.md describes."""

from collections.abc import Callable


def activity(name: str) -> Callable[[], None]:
    """Announces a piece of work, and returns the function that reports each success."""
    report(f"start {name}")
    return lambda: report(f"done {name}")


def report(line: str) -> None:
    # One write, because the MQTT clients report from several threads.
    print(f"{line}\n", end="", flush=True)
