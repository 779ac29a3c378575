#!/bin/bash
# Finds the pairs of images in projected/NAME/ that overlap. Each line of pairs.txt has their numbers and names.
set -euo pipefail

./list.sh projected projected.tbl
mOverlaps projected.tbl overlaps.tbl
awk '!/^[|\\]/ { gsub(/\.fits/, ""); print $1, $2, $3, $4 }' overlaps.tbl > pairs.txt
