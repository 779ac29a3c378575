"""The preload script of a Dask scheduler, its nannies and workers: closes their HTTP servers, and reports progress."""

import contextlib
import os
import ssl
from typing import Any

from distributed import Nanny, Scheduler
from tornado.ioloop import PeriodicCallback
from tornado.iostream import IOStream, SSLIOStream

PROGRESS_MILLISECONDS = 500


def close_and_forget_errors(stream: Any) -> None:
    """Keeps the failure of one connection from ending another.

    After a broken pipe, Python 3.12 leaves the error in OpenSSL's queue, and reports it again for the thread's next
    read on any connection. A rejected list of ciphers empties that queue.
    """
    IOStream.close_fd(stream)
    with contextlib.suppress(ssl.SSLError):
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).set_ciphers("none")


SSLIOStream.close_fd = close_and_forget_errors  # type: ignore[method-assign, assignment, unused-ignore]


def dask_setup(server: Any) -> None:
    if isinstance(server, Nanny):
        return

    # Dask always starts this server, and cannot authenticate its callers. The agent has configured it without routes.
    server.http_server.stop()
    if not isinstance(server, Scheduler):
        return

    file = os.open(os.path.join(os.path.dirname(server.scheduler_file), "progress"), os.O_WRONLY)

    def report() -> None:
        finished = sum(task.state in ("memory", "erred") for task in server.tasks.values())
        os.pwrite(file, f"{finished:15} {len(server.tasks):15} {len(server.workers):15}".encode(), 0)

    PeriodicCallback(report, PROGRESS_MILLISECONDS).start()
