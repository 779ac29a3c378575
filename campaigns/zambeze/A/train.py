"""Scores one atom detector for each brightness threshold, in parallel on Dask."""

import json
from pathlib import Path

from distributed import Client


def score(threshold: int, pixels: list[str]) -> dict[str, int]:
    """Counts the pixels that a threshold classifies wrongly."""
    errors = sum((int(value) >= threshold) != (atom == "1") for value, atom in map(str.split, pixels))
    return {"threshold": threshold, "errors": errors, "pixels": len(pixels)}


lines = [line for image in Path("images").iterdir() for line in image.read_text().splitlines()]
thresholds = [int(word) for word in Path("thresholds.txt").read_text().split()]
with Client() as client:
    for model in client.gather(client.map(score, thresholds, pixels=lines)):
        Path(f"@outputdir/model-{model['threshold']}.json").write_text(json.dumps(model))
