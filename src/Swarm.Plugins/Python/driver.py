"""Checks for packages, and runs the elements of a map on the workers of Dask or Parsl.

    require NAME[>=VERSION] ...      says what is missing, and ends with 3
    map JOB.json                     runs each command of the job on the cluster of DASK_SCHEDULER_ADDRESS
    port ADDRESS                     says on which port a running scheduler serves its counters
"""
import contextlib
import functools
import json
import os
import re
import subprocess
import sys
import time

TAIL_BYTES = 64 << 10


def number(version):
    """The numbers of a version, which compare as versions do; those before a release are below it."""
    numbers, rest = re.match(r"(?:\d+!)?v?(\d+(?:\.\d+)*)(.*)", version).groups()
    numbers = [int(one) for one in numbers.split(".")]
    while numbers and numbers[-1] == 0:
        numbers.pop()
    return numbers, -1 if re.match(r"[-_.]?(a|b|c|rc|pre|dev)", rest) else int(rest.startswith(".post"))


def fits(found, versions):
    try:
        from packaging.specifiers import SpecifierSet

        return SpecifierSet(versions).contains(found, prereleases=True)
    except ImportError:
        # A new environment has no module for it.
        return all(holds(found, *re.fullmatch(r"([<>=!~]+)(.+)", one).groups()) for one in versions.split(","))


def holds(found, sign, version):
    if version.endswith(".*") or sign == "~=":
        begin = version[:-2] if sign != "~=" else version.rpartition(".")[0]
        is_in = (found + ".").startswith(begin + ".")
        return not is_in if sign == "!=" else is_in and (sign != "~=" or number(found) >= number(version))
    have, want = number(found), number(version)
    return {
        "<": have < want and have[0] != want[0], "<=": have <= want,
        ">": have > want, ">=": have >= want, "!=": have != want,
    }.get(sign, have == want)


def installed(name):
    if sys.version_info >= (3, 8):
        from importlib import metadata

        try:
            return metadata.version(name)
        except metadata.PackageNotFoundError:
            return None
    try:
        from pkg_resources import working_set
    except ImportError:
        print(f"{sys.executable} lacks setuptools, which a Python before 3.8 needs to check for packages")
        sys.exit(3)
    versions = {re.sub(r"[-_.]+", "-", one.key): one.version for one in working_set}
    return versions.get(re.sub(r"[-_.]+", "-", name.lower()))


def require(*wishes):
    missing = []
    for wish in wishes:
        name, versions = re.fullmatch(r"([A-Za-z0-9._-]+)(?:\[.*\])?(.*)", wish).groups()
        found = installed(name)
        if found is None:
            missing.append(f"{wish} (not installed)")
            continue
        if versions and not fits(found, versions):
            missing.append(f"{wish} (there is {found})")
    if missing:
        print(f"{sys.executable} lacks {', '.join(missing)}")
    return 3 if missing else 0


def tail(index, printed):
    """The last whole lines of an element's output. A cut within a line could split a secret that is to be masked."""
    if len(printed) > TAIL_BYTES:
        cut = f"[swarm: only the end of the output of element {index} is kept]\n"
        printed = cut.encode() + printed[-TAIL_BYTES:].partition(b"\n")[2]
    return printed + b"\n" if printed and not printed.endswith(b"\n") else printed


@contextlib.contextmanager
def starts_recorded(job):
    """Provides the file in which each element marks its start, if an element must not run twice."""
    if job["mayRepeat"]:
        yield
        return
    job["started"] = os.path.join(job["folder"], ".swarm-started")
    with contextlib.suppress(FileNotFoundError):
        os.remove(job["started"])
    open(job["started"], "xb").close()
    try:
        yield
    finally:
        with contextlib.suppress(FileNotFoundError):
            os.remove(job["started"])


def has_started(index, job):
    """Marks the start of an element, and says whether it had one. An engine repeats the tasks of a lost worker."""
    if "started" not in job:
        return False
    with open(job["started"], "r+b", buffering=0) as marks:
        before = os.pread(marks.fileno(), 1, int(index))
        os.pwrite(marks.fileno(), b"1", int(index))
    return before == b"1"


def run(index, command, job):
    """On a worker: one element, tried until it ends well."""
    if has_started(index, job):
        return index, 1, 1, 0, "its worker was lost, perhaps for lack of memory"
    start = time.perf_counter()
    out = err = b""
    for attempt in range(1, job["tries"] + 1):
        try:
            ended = subprocess.run(
                command, cwd=job["folder"], env=dict(job["environment"], SWARM_ELEMENT=str(index)),
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            code, said = ended.returncode, (ended.stderr or ended.stdout)[-500:].decode("utf-8", "replace")
            out, err = out + tail(index, ended.stdout), err + tail(index, ended.stderr)
        except OSError as refused:
            code, said = 127, str(refused)
        if code == 0:
            break
    return index, attempt, code, round((time.perf_counter() - start) * 1e6), "" if code == 0 else said, out, err


def note(journal, index, tries, code, micros, message, out=b"", err=b""):
    """Appends the output of one element to the activity's logs, and its result to the journal."""
    for log, printed in (sys.stdout.buffer, out), (sys.stderr.buffer, err):
        log.write(printed)
        log.flush()
    message = " | ".join(line.strip() for line in message.splitlines() if line.strip()).replace("\t", " ")
    journal.write(f"{index}\t{tries}\t{code}\t{micros}\t{message}\n")
    journal.flush()


def run_all(path):
    from distributed import Client, as_completed

    with open(path, encoding="utf-8") as file:
        job = json.load(file)
    # That of this Python: whoever named an environment wants the programs to be in it.
    job["environment"] = dict(os.environ)
    with starts_recorded(job), Client() as client, open(job["journal"], "a", encoding="utf-8") as journal:
        elements = job.pop("elements")
        # Scattered data would be lost with a worker.
        futures = client.map(functools.partial(run, job=job), list(elements), list(elements.values()), pure=False)
        for future, ended in as_completed(futures, with_results=True):
            note(journal, *ended)
            future.release()
    return 0


def port(address):
    from distributed import Client

    with Client(address, timeout=5) as client:
        print(client.scheduler_info()["services"]["dashboard"])
    return 0


if __name__ == "__main__":
    sys.exit({"require": require, "map": run_all, "port": port}[sys.argv[1]](*sys.argv[2:]))
