"""Parsl's configuration for one activity, and the launcher of its script or map.

Scripts use `config` or `make_config`. The agent writes this module and driver.py (as swarm_driver) into a folder of
the attempt, and calls `main` with `script FILE ARGUMENT...` or `map JOB.json`.
"""

from __future__ import annotations

import contextlib
import getpass
import json
import os
import runpy
import shlex
import subprocess
import sys
import threading
import time
from concurrent.futures import FIRST_COMPLETED, Future, wait
from itertools import islice
from typing import Any

import parsl
import psutil
import swarm_driver
from parsl.dataflow.states import FINAL_STATES
from parsl.errors import NoDataFlowKernelError
from parsl.jobs.states import JobState, JobStatus
from parsl.providers import LocalProvider

FOLDER = os.path.dirname(os.path.abspath(__file__))
WORKERS = int(os.environ["SWARM_PARSL_WORKERS"])
HTEX = "parsl.executors.high_throughput"
STOP_SECONDS = 5
PROGRESS_SECONDS = 0.5
LOST_WORKER_RETRIES = 2


class ChildProvider(LocalProvider):  # type: ignore[misc, unused-ignore]
    """Runs the worker pool as a child of the script.

    LocalProvider detaches the pool, which would then miss the activity's signals and memory accounting. It also
    needs bash and ps, which many images lack.
    """

    def submit(self, command: str, tasks_per_node: int, job_name: str = "") -> str:
        # Parsl does not quote the paths in its command.
        arguments = shlex.split(command.replace(FOLDER, shlex.quote(FOLDER)))[1:]
        environment = {
            # A terminated pool leaves its semaphores to Python's resource tracker, which would warn about them.
            "PYTHONWARNINGS": "ignore:resource_tracker",
            **os.environ,
            "PARSL_CORES": str(WORKERS),
            "PYTHONPATH": os.pathsep.join(os.path.abspath(path) for path in sys.path),
        }
        pool = subprocess.Popen(
            [sys.executable, "-m", f"{HTEX}.process_worker_pool", *arguments], env=environment, stdin=subprocess.DEVNULL
        )
        self.resources[str(pool.pid)] = pool
        return str(pool.pid)

    def status(self, job_ids: list[Any]) -> list[JobStatus]:
        return [
            JobStatus(JobState.RUNNING)
            if code is None
            else JobStatus(JobState.FAILED, "the worker pool ended; see the activity's log", exit_code=code)
            for code in (self.resources[job].poll() for job in job_ids)
        ]

    def cancel(self, job_ids: list[Any]) -> list[bool]:
        for job in job_ids:
            if self.resources[job].poll() is None:
                terminate(psutil.Process(int(job)))
        return [True] * len(job_ids)

    @property
    def status_polling_interval(self) -> int:
        return 1


def terminate(root: psutil.Process) -> None:
    """Sends SIGTERM to a process tree and waits briefly. The agent kills what remains."""
    processes = [root, *root.children(recursive=True)]
    for process in processes:
        with contextlib.suppress(psutil.Error):
            process.terminate()
    deadline = time.monotonic() + STOP_SECONDS
    for process in processes:
        with contextlib.suppress(psutil.Error):
            while process.status() != psutil.STATUS_ZOMBIE and time.monotonic() < deadline:
                time.sleep(0.02)


def make_config(**options: Any) -> parsl.Config:
    """A new configuration with one worker per core. The options are those of parsl.Config, such as retries."""
    executor = parsl.HighThroughputExecutor(
        label="swarm",
        address="127.0.0.1",
        encrypted=True,
        # The pool also checks for dead workers at this interval, which is 30 s by default.
        heartbeat_period=3,
        max_workers_per_node=WORKERS,
        provider=ChildProvider(),  # type: ignore[no-untyped-call, unused-ignore]
        interchange_launch_cmd=[sys.executable, "-m", f"{HTEX}.interchange"],
    )
    defaults: dict[str, Any] = {
        "executors": [executor],
        "run_dir": os.path.join(FOLDER, "runinfo"),
        "strategy": "none",
        "strategy_period": 1,
        "usage_tracking": 0,
    }
    return parsl.Config(**{**defaults, **options})


config = make_config()


def report_progress() -> None:
    """Keeps the counts of finished and of all tasks in a file that the agent has open."""
    file = os.open(os.path.join(FOLDER, "progress"), os.O_WRONLY)
    while True:
        time.sleep(PROGRESS_SECONDS)
        with contextlib.suppress(NoDataFlowKernelError, OSError):
            counts = dict(parsl.dfk().task_state_counts)
            finished = sum(counts[state] for state in FINAL_STATES)
            os.pwrite(file, f"{finished:15} {sum(counts.values()):15}".encode(), 0)


def run_script(script: str, *arguments: str) -> None:
    """Runs a script as Python would, except that parsl.load() defaults to the activity's configuration."""
    load = parsl.load

    def load_default(config: Any = None) -> parsl.DataFlowKernel:
        return load(make_config() if config is None else config)

    parsl.load = load_default
    sys.argv = [script, *arguments]
    sys.path.insert(0, os.path.dirname(os.path.realpath(script)))
    threading.Thread(target=report_progress, daemon=True).start()
    runpy.run_path(script, run_name="__main__")


def run_map(path: str) -> None:
    """Runs the elements of a map, with a bounded number of them submitted at a time."""
    with open(path, encoding="utf-8") as file:
        job = json.load(file)
    job["environment"] = dict(os.environ)
    elements = iter(job.pop("elements").items())
    parsl.load(make_config(retries=LOST_WORKER_RETRIES, initialize_logging=False))
    run = parsl.python_app(swarm_driver.run)
    running: dict[Future[Any], str] = {}
    with swarm_driver.starts_recorded(job), open(job["journal"], "a", encoding="utf-8") as journal:
        while True:
            for index, command in islice(elements, 8 * WORKERS - len(running)):
                running[run(index, command, job)] = index
            if not running:
                return
            for future in wait(running, return_when=FIRST_COMPLETED).done:
                index = running.pop(future)
                error = future.exception()
                swarm_driver.note(journal, *(future.result() if error is None else (index, 1, 1, 0, str(error))))


def main() -> None:
    try:
        getpass.getuser()
    except (KeyError, OSError):
        # Parsl needs a user name, and an image may have none for this user id.
        os.environ["LOGNAME"] = str(os.getuid())
    try:
        if sys.argv[1] == "map":
            run_map(sys.argv[2])
        else:
            run_script(*sys.argv[2:])
    finally:
        with contextlib.suppress(NoDataFlowKernelError):
            if not parsl.dfk().cleanup_called:
                parsl.dfk().cleanup()
