"""The objects of the services benchmark, and the same work on a peer: actors.py dask|ray|bluesky FOLDER.

Each line of standard input is a workload and a count. The reply is a line that starts with "=" and has the seconds.
"""

import os
import pathlib
import platform
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

Workloads = dict[str, Callable[[int], object]]

RECORDS = """
record(ao, "SIM:X") { field(FLNK, "SIM:DET") }
record(calc, "SIM:DET") { field(INPA, "SIM:X") field(CALC, "A*10") }
"""


class Counter:
    def __init__(self) -> None:
        import numpy

        self.numpy, self.total = numpy, 0

    def add(self, number: int) -> int:
        self.total += number
        return self.total

    def make(self, seed: int) -> Any:
        return self.numpy.full(12_500_000, float(seed))

    def last(self, array: Any) -> float:
        return float(array[-1])


class Scope:
    """A soft IOC that answers only on loopback, and its two signals."""

    def __init__(self) -> None:
        epics, machine = pathlib.Path(sys.prefix, "epics"), f"linux-{platform.machine()}"
        os.environ.update(
            EPICS_CA_AUTO_ADDR_LIST="NO", EPICS_CA_ADDR_LIST="127.0.0.1", EPICS_CAS_INTF_ADDR_LIST="127.0.0.1",
            EPICS_CAS_AUTO_BEACON_ADDR_LIST="NO", EPICS_CAS_BEACON_ADDR_LIST="127.0.0.1",
            PYEPICS_LIBCA=str(epics / "lib" / machine / "libca.so"))
        pathlib.Path("beam.db").write_text(RECORDS)
        self.ioc = subprocess.Popen(
            [epics / "bin" / machine / "softIoc", "-S", "-d", "beam.db"], stdout=subprocess.DEVNULL)
        from ophyd import EpicsSignal, EpicsSignalRO

        self.stage = EpicsSignal("SIM:X", name="x", put_complete=True)
        self.detector = EpicsSignalRO("SIM:DET", name="detector")
        self.stage.wait_for_connection(timeout=60)
        self.detector.wait_for_connection(timeout=60)

    def measure(self, x: float) -> float:
        self.stage.set(x).wait()
        return float(self.detector.get())


def increment(number: int) -> int:
    return number + 1


def start_dask(_: str) -> Workloads:
    from distributed import Client

    client = Client(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None)
    here, there = client.scheduler_info()["workers"]
    actor = client.submit(Counter, actor=True, workers=[here]).result()

    # The value of an actor's call always goes through the client, so tasks are Dask's faster way.
    def move(seed: int) -> object:
        array = client.submit(lambda: Counter().make(seed), workers=[here], pure=False)
        return client.submit(lambda given: Counter().last(given), array, workers=[there]).result()

    return {
        "awaited": lambda count: [actor.add(1).result() for _ in range(count)],
        "array": lambda count: [move(seed) for seed in range(count)],
    }


def start_ray(folder: str) -> Workloads:
    os.environ["RAY_USAGE_STATS_ENABLED"] = "0"
    os.environ["RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER"] = "0"  # On every system, this selects loopback.
    import ray

    ray.init(num_cpus=os.cpu_count(), include_dashboard=False, _node_ip_address="127.0.0.1", _temp_dir=folder)
    actor, function = ray.remote(Counter).remote(), ray.remote(increment)
    return {
        "sent": lambda count: ray.get([actor.add.remote(1) for _ in range(count)]),
        "map": lambda count: ray.get([function.remote(number) for number in range(count)]),
    }


def start_bluesky(_: str) -> Workloads:
    scope = Scope()
    from bluesky import RunEngine, plans

    engine = RunEngine()
    return {"point": lambda count: engine(plans.scan([scope.detector], scope.stage, 1, count, count))}


def main() -> None:
    # The caller made a network namespace, in which loopback is the only interface.
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    workloads = {"dask": start_dask, "ray": start_ray, "bluesky": start_bluesky}[sys.argv[1]](sys.argv[2])
    print("= 0", flush=True)
    for line in sys.stdin:
        workload, count = line.split()
        start = time.perf_counter()
        workloads[workload](int(count))
        print("=", time.perf_counter() - start, flush=True)


if __name__ == "__main__":
    main()
