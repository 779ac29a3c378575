"""Keeps the model with the lowest value of a metric."""

import argparse
import json
import shutil
from pathlib import Path

parser = argparse.ArgumentParser()
parser.add_argument("--metric", required=True)
metric = parser.parse_args().metric

best = min(sorted(Path("models").iterdir()), key=lambda model: json.loads(model.read_text())[metric])
shutil.copyfile(best, "@outputdir/best.json")
