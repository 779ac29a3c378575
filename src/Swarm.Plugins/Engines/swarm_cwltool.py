"""Runs cwltool's parallel executor within the activity's cores and memory, instead of the host's.

cwltool has no option for memory, and only recent versions have one for cores.
"""

import os
import sys
from collections.abc import Iterator
from typing import Any
from urllib.parse import unquote, urlsplit

from cwltool.executors import JobExecutor, MultithreadedJobExecutor
from cwltool.main import run


def folders_in(value: Any) -> "Iterator[str]":
    """The paths of the Directory objects in a value of CWL."""
    if isinstance(value, dict) and value.get("class") == "Directory":
        yield unquote(urlsplit(value.get("location", "")).path)
    elif isinstance(value, (dict, list)):
        for item in value.values() if isinstance(value, dict) else value:
            yield from folders_in(item)


def list_empty_folders(outputs: Any, file: str) -> None:
    """Lists the empty folders of the outputs. One that a project had before would look like an unused input."""
    with open(file, "wb") as listing:
        for top in folders_in(outputs):
            for folder, folders, files in os.walk(top):
                if not folders and not files:
                    listing.write(os.fsencode(os.path.relpath(folder)) + b"\n")


class LimitedExecutor(JobExecutor):  # type: ignore[misc, unused-ignore]
    """Delegates, because compiled builds of cwltool allow no subclass of MultithreadedJobExecutor."""

    def execute(self, process: Any, job_order_object: Any, runtime_context: Any, *rest: Any, **options: Any) -> Any:
        executor = MultithreadedJobExecutor()
        executor.max_cores = float(os.environ["SWARM_CORES"])
        if "SWARM_MEMORY_MIB" in os.environ:
            executor.max_ram = max(1, int(os.environ["SWARM_MEMORY_MIB"]))

        def select_resources(request: "dict[str, Any]", context: Any) -> Any:
            # A step that asks for more than the activity has gets all of it and runs alone, as in Snakemake.
            limits = {"cores": int(executor.max_cores), "ram": executor.max_ram}
            lowered = {
                name + bound: min(request[name + bound], limit)
                for name, limit in limits.items()
                for bound in ("Min", "Max")
            }
            selected = executor.select_resources({**request, **lowered}, context)
            # Tools put runtime.cores and runtime.ram into options that take 2 but not 2.0.
            return {**selected, **{name: int(selected[name]) for name in limits}}

        runtime_context.select_resources = select_resources
        outputs, status = executor.execute(process, job_order_object, runtime_context, *rest, **options)
        if "SWARM_CWL_SUMMARY" in os.environ:
            list_empty_folders(outputs, os.environ["SWARM_CWL_SUMMARY"])
        return outputs, status

    def run_jobs(self, *arguments: Any, **options: Any) -> None:
        raise AssertionError("execute delegates, so only the inner executor runs jobs")


if __name__ == "__main__":
    sys.argv[0] = "cwltool"
    sys.exit(run(executor=LimitedExecutor()))
