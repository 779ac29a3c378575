"""Runs the benchmark's workloads on Ray or Parsl: peers.py ray|parsl FOLDER.

Each line of standard input is a workload and a count. The reply is a line that starts with "=" and has the seconds.
"""

import os
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

WORKERS = int(os.environ.get("PEER_WORKERS", os.cpu_count() or 1))

Submit = Callable[..., Any]
System = tuple[Submit, Submit, Callable[[list[Any]], object]]


def nothing() -> None:
    """The no-op task."""


def run_true(command: tuple[str, ...] = ("/bin/true",)) -> bytes:
    """Runs a command and keeps its output."""
    from subprocess import run  # A Parsl app has none of the globals of this file.

    return run(command, capture_output=True, check=True).stdout


def start_ray(folder: str) -> System:
    os.environ["RAY_USAGE_STATS_ENABLED"] = "0"
    os.environ["RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER"] = "0"  # On every system, this selects loopback.
    import ray

    ray.init(num_cpus=WORKERS, include_dashboard=False, _node_ip_address="127.0.0.1", _temp_dir=folder)
    return ray.remote(nothing).remote, ray.remote(run_true).remote, ray.get


def start_parsl(folder: str) -> System:
    import parsl
    from parsl.executors import HighThroughputExecutor

    executor = HighThroughputExecutor(address="127.0.0.1", max_workers_per_node=WORKERS, cores_per_worker=1 / WORKERS)
    parsl.load(parsl.Config(executors=[executor], run_dir=folder, usage_tracking=0, initialize_logging=False))
    return parsl.python_app(nothing), parsl.python_app(run_true), lambda futures: [one.result() for one in futures]


def main() -> None:
    # The caller made a network namespace, in which loopback is the only interface.
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    noop, true, wait = {"ray": start_ray, "parsl": start_parsl}[sys.argv[1]](sys.argv[2])
    wait([noop()])  # Workers start on demand, which is not part of any trial.
    print("= 0", flush=True)
    for line in sys.stdin:
        workload, count = line.split()
        submit: Submit = {"noop": noop, "true": true, "sleep": lambda: true(("sleep", "5"))}[workload]
        start = time.perf_counter()
        wait([submit() for _ in range(int(count))])
        print("=", time.perf_counter() - start, flush=True)


if __name__ == "__main__":
    main()
