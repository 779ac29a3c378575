"""Scripts in the styles of Pegasus' tutorial, which use only its API. The argument names the style.

Each works in the current folder, and compares the outputs with those of running the jobs by hand.
"""

import logging
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from Pegasus import api

HERE = Path.cwd()
BY_HAND = "mark first <../words >f.a; mark second <f.a >f.b; mark third <f.b >f.c"


def prepare(prologue: str = "", **program: Any) -> None:
    """Writes an input, a program that marks each line with its argument, and their catalogs."""
    Path("words").write_text("pear\napple\n")
    Path("mark").write_text(f'#!/bin/sh\nset -e\n{prologue}\nwhile read -r line; do echo "$1 $line"; done\n')
    Path("mark").chmod(0o755)
    api.ReplicaCatalog().add_replica("local", "words", HERE / "words").write()
    catalog = api.TransformationCatalog()
    if "container" in program:
        catalog.add_containers(program["container"])
    mark = api.Transformation("mark", site="local", pfn=HERE / "mark", is_stageable=True, **program)
    catalog.add_transformations(mark).write()


def job(word: str, source: str, target: str, stage_out: bool = True) -> Any:
    made = api.Job("mark").add_args(word).set_stdin(source).add_dagman_profile(retry="0")
    return made.set_stdout(target, stage_out=stage_out, register_replica=stage_out)


def chain(name: str) -> Any:
    jobs = job("first", "words", "f.a", stage_out=False), job("second", "f.a", "f.b"), job("third", "f.b", "f.c")
    return api.Workflow(name).add_jobs(*jobs)


def ends_in(workflow: Any, state: str) -> None:
    assert workflow.wait(delay=0.5).analyze().get_status()["dags"]["root"]["state"] == state


def compare(folder: str, *names: str) -> None:
    Path("hand").mkdir(exist_ok=True)
    subprocess.run(["sh", "-ec", f'PATH="..:$PATH"; {BY_HAND}'], cwd="hand", check=True)
    saved = {file.name: file.read_text() for file in Path(folder).iterdir()}
    assert saved == {name: Path("hand", name).read_text() for name in names}, saved


def pipeline() -> None:
    prepare(f"echo $1 >>{HERE}/ran")
    workflow = chain("pipeline").plan(submit=True).wait(delay=0.5).analyze().statistics()
    assert workflow.braindump.submit_dir == HERE / workflow.braindump.user / "pegasus/pipeline/run0001"
    ends_in(chain("pipeline").plan(reuse=[workflow.braindump.submit_dir], output_dir="again", submit=True), "Success")
    assert Path("ran").read_text().split() == ["first", "second", "third"]
    compare("wf-output", "f.b", "f.c")
    compare("again", "f.b", "f.c")


def rescue() -> None:
    prepare(f"echo $1 >>{HERE}/ran; [ $1 != third ] || cat {HERE}/licence")
    Path("words").rename("misplaced")
    workflow = chain("rescue").plan(submit=True)
    ends_in(workflow, "Failure")
    Path("misplaced").rename("words")
    ends_in(workflow.run(), "Failure")
    assert os.listdir("wf-output") == ["f.b"]
    Path("licence").touch()
    ends_in(workflow.run(), "Success")
    workflow.statistics()
    assert Path("ran").read_text().split() == ["first", "second", "third", "third"]
    compare("wf-output", "f.b", "f.c")


def hierarchy() -> None:
    prepare()
    inner = api.Workflow("inner").add_jobs(job("first", "words", "f.a"), job("second", "f.a", "f.b"))
    sub = api.SubWorkflow(inner, is_planned=False).add_inputs("words").add_outputs("f.b")
    sub.add_planner_args(output_sites=["local"], output_dir=HERE / "inner")
    outer = api.Workflow("outer").add_jobs(sub, job("third", "f.b", "f.c"))
    ends_in(outer.plan(dir="submit", output_dir="outer", submit=True), "Success")
    compare("inner", "f.a", "f.b")
    compare("outer", "f.b", "f.c")


def container() -> None:
    build = """
        mkdir -p r/bin r/tmp data; cp /bin/dash r/bin/sh; touch r/in-image data/mounted
        cp -L --parents $(ldd /bin/dash | grep -o '/lib[^ ]*') r; tar -C r -cf image.tar .
    """
    subprocess.run(["sh", "-ec", build], check=True)
    image = api.Container(
        "tools", api.Container.DOCKER, f"file://{HERE}/image.tar", image_site="local", mounts=[f"{HERE}/data:/data:ro"]
    )
    prepare("test -e /in-image; test -e /data/mounted", container=image)
    ends_in(chain("container").plan(submit=True), "Success")
    prepare()
    compare("wf-output", "f.b", "f.c")


def slurm() -> None:
    def directory(kind: Any, name: str) -> Any:
        server = api.FileServer(f"file://{HERE}/{name}", api.Operation.ALL)
        return api.Directory(kind, HERE / name).add_file_servers(server)

    prepare(f"echo $SLURM_JOB_PARTITION >>{HERE}/ran")
    local = api.Site("local").add_directories(directory(api.Directory.LOCAL_STORAGE, "storage"))
    cluster = api.Site("cluster").add_directories(directory(api.Directory.SHARED_SCRATCH, "scratch"))
    cluster.add_pegasus_profile(style="glite", queue="main", data_configuration="sharedfs", nodes=1, runtime=600)
    cluster.add_condor_profile(grid_resource="batch slurm")
    api.SiteCatalog().add_sites(local, cluster).write()
    chain("slurm").plan(sites=["cluster"], cleanup="none", submit=True).wait(delay=0.5).analyze().statistics()
    assert list(Path("scratch").glob("*/f.a"))
    assert Path("ran").read_text().split() == ["main"] * 3
    compare("storage", "f.b", "f.c")


def interruptions() -> None:
    """Two workflows at once, from one file. One is removed and continued; the other loses its monitor."""
    prepare(f"until [ -e {HERE}/gate ]; do sleep 0.1; done")
    os.environ["WORD"] = "first"
    orphan = api.Workflow("orphan").add_jobs(job("${WORD}", "words", "f.a")).plan(output_dir="orphan")
    del os.environ["WORD"]
    removed = chain("removed").plan(output_dir="removed", submit=True)
    orphan.run().status(long=True)
    monitor = """kill -9 "$(sed -n 's/.*"monitor": \\([1-9][0-9]*\\).*/\\1/p' .swarm-plan/state.json)" """
    subprocess.run(["sh", "-ec", monitor], cwd=orphan.braindump.submit_dir, check=True)
    ends_in(removed.remove(), "Failure")
    removed.run()
    Path("gate").touch()
    ends_in(orphan, "Success")
    ends_in(removed, "Success")
    compare("orphan", "f.a")
    compare("removed", "f.b", "f.c")


logging.basicConfig(level=logging.INFO)
globals()[sys.argv[1]]()
