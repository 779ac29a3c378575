"""Writes workflows with the API of Pegasus 5, and the commands that do the same by hand.

    pegasus_workflows.py SHAPE [GATE]

The current folder gets workflow.yml, its catalogs, programs and inputs, and by-hand.sh. In the shape `wide`, the jobs
of the second level run the shell command GATE first.
"""

import sys
from pathlib import Path
from typing import Any

from Pegasus.api import (
    EventType,
    Job,
    Namespace,
    Properties,
    ReplicaCatalog,
    SubWorkflow,
    Transformation,
    TransformationCatalog,
    Workflow,
)

HERE = Path.cwd()
replicas = ReplicaCatalog()
transformations = TransformationCatalog()


def data(name: str, text: str) -> None:
    (HERE / name).write_text(text)
    replicas.add_replica("local", name, HERE / name)


def installed(*names: str) -> None:
    for name in names:
        transformations.add_transformations(Transformation(name, site="condorpool", pfn=f"/usr/bin/{name}"))


def stageable(name: str, script: str, *requires: Any) -> Any:
    (HERE / name).write_text(f"#!/bin/sh\nset -e\n{script}\n")
    (HERE / name).chmod(0o755)
    program = Transformation(name, site="local", pfn=HERE / name, is_stageable=True)
    for other in requires:
        program.add_requirement(other)
    transformations.add_transformations(program)
    return program


def pipeline(workflow: Any) -> str:
    installed("sort", "uniq", "sed")
    workflow.add_jobs(
        Job("sort").set_stdin("words.txt").set_stdout("sorted.txt", stage_out=False),
        Job("uniq").add_args("-c", "sorted.txt", "counts.txt").add_inputs("sorted.txt").add_outputs("counts.txt"),
        Job("sed").add_args("'s/$/ $HOME; @workingdir/'", "counts.txt").add_inputs("counts.txt").set_stdout("end.txt"),
    )
    return (
        "sort <words.txt >sorted.txt; uniq -c sorted.txt out/counts.txt\n"
        "sed 's/$/ $HOME; @workingdir/' out/counts.txt >out/end.txt"
    )


def diamond_jobs(workflow: Any, source: str) -> None:
    workflow.add_jobs(
        Job("halve").add_args(source, "f.b1", "f.b2").add_inputs(source)
        .add_outputs("f.b1", stage_out=False).add_outputs("f.b2"),
        *(
            Job("label").add_args(f"f.b{i}", f"f.c{i}").add_inputs(f"f.b{i}").add_outputs(f"f.c{i}", stage_out=False)
            .add_env(LABEL=f"half {i}").add_pegasus_profile(memory="64 MB", cores=1)
            for i in (1, 2)
        ),
        Job("cat").add_args("f.c1", "f.c2").add_inputs("f.c1", "f.c2").set_stdout("f.d"),
    )


def diamond_programs(source: str) -> str:
    installed("cat")
    stageable("halve", 'head -n 3 "$1" >"$2"; tail -n +4 "$1" >"$3"')
    stageable("label", './shout <"$1" | sed "s/^/$LABEL: /" >"$2"', stageable("shout", "tr a-z A-Z"))
    return (
        f"./halve {source} f.b1 out/f.b2; LABEL='half 1' ./label f.b1 f.c1; LABEL='half 2' ./label out/f.b2 f.c2\n"
        "cat f.c1 f.c2 >out/f.d\n"
    )


def diamond(workflow: Any) -> str:
    diamond_jobs(workflow, "words.txt")
    workflow.add_shell_hook(EventType.SUCCESS, f"/usr/bin/touch '{HERE}/workflow; done'")
    workflow.add_shell_hook(EventType.ERROR, f"/usr/bin/touch {HERE}/failed")
    return diamond_programs("words.txt")


def split(workflow: Any) -> str:
    installed("split", "wc")
    parts = [f"part.{letter}" for letter in "abcd"]
    workflow.add_jobs(
        Job("split").add_args("-l", 2, "-a", 1, "words.txt", "part.").add_inputs("words.txt")
        .add_outputs(*parts, stage_out=False),
        *(
            Job("wc").add_args("-c", part).add_inputs(part).set_stdout(f"counts/{part}.txt")
            .add_profiles(Namespace.DAGMAN, category="count")
            for part in parts
        ),
    )
    properties = Properties()
    properties["dagman.count.maxjobs"] = "2"
    properties.write()
    return "split -l 2 -a 1 words.txt part.; mkdir out/counts; for p in part.?; do wc -c $p >out/counts/$p.txt; done"


def merge(workflow: Any) -> str:
    installed("seq", "cat")
    names = [f"{i}/numbers.txt" for i in range(1, 5)]
    workflow.add_jobs(
        *(Job("seq").add_args(i, 1.5, 9).set_stdout(name, stage_out=False) for i, name in enumerate(names)),
        Job("cat").add_args(*names).add_inputs(*names).set_stdout("all.txt"),
    )
    return "for i in 0 1 2 3; do seq $i 1.5 9; done >out/all.txt"


def hierarchy(workflow: Any, *, generated: bool = False) -> str:
    installed("sort", "wc", "cp")
    inner = Workflow("inner")
    diamond_jobs(inner, "sorted.txt")
    inner.write("template.yml" if generated else "inner.yml")
    if generated:
        replicas.add_replica("local", "template.yml", HERE / "template.yml")
        workflow.add_jobs(
            Job("cp").add_args("template.yml", "inner.yml").add_inputs("template.yml")
            .add_outputs("inner.yml", stage_out=False)
        )
    else:
        replicas.add_replica("local", "inner.yml", HERE / "inner.yml")
    workflow.add_jobs(
        Job("sort").add_args("words.txt").add_inputs("words.txt").set_stdout("sorted.txt", stage_out=False),
        SubWorkflow("inner.yml", is_planned=False, _id="inner").add_inputs("sorted.txt").add_outputs("f.d"),
        Job("wc").add_args("-w", "f.d").add_inputs("f.d").set_stdout("count.txt"),
    )
    return f"sort words.txt >sorted.txt; {diamond_programs('sorted.txt')}(cd out; wc -w f.d >count.txt)"


def wide(workflow: Any) -> str:
    installed("seq", "cat")
    stageable("reverse", f'[ -z "${{SWARM_ACTIVITY:-}}" ] || {{ {sys.argv[2]}; }}\ntac "$1" >"$2"')
    for i in range(6):
        workflow.add_jobs(
            Job("seq").add_args(i, 1000).set_stdout(f"a{i}", stage_out=False),
            Job("reverse", _id=f"r{i}").add_args(f"a{i}", f"b{i}").add_inputs(f"a{i}").add_outputs(f"b{i}"),
        )
    reversed_files = [f"b{i}" for i in range(6)]
    workflow.add_jobs(Job("cat").add_args(*reversed_files).add_inputs(*reversed_files).set_stdout("all"))
    return "for i in 0 1 2 3 4 5; do seq $i 1000 >a$i; ./reverse a$i out/b$i; done; cat out/b? >out/all"


def main() -> None:
    shape = sys.argv[1]
    data("words.txt", "pear\napple\nfig\napple\nplum\nfig\napple\nquince\n")
    workflow = Workflow(shape)
    if shape == "generated":
        by_hand = hierarchy(workflow, generated=True)
    else:
        by_hand = {one.__name__: one for one in (pipeline, diamond, split, merge, hierarchy, wide)}[shape](workflow)
    (HERE / "by-hand.sh").write_text(f"set -e\nmkdir out\n{by_hand}\n")
    if shape in ("diamond", "merge"):
        workflow.add_replica_catalog(replicas).add_transformation_catalog(transformations)
    else:
        replicas.write()
        transformations.write()
    workflow.write()


main()
