#!/bin/bash
# overlaps.sh FOLDER TABLE PAIRS: lists the images in FOLDER/NAME/, and finds those that overlap.
# Each line of PAIRS has the numbers and names of two.
set -euo pipefail

./list.sh "$1" "$2"
mOverlaps "$2" overlaps.tbl
awk '!/^[|\\]/ { gsub(/\.fits/, ""); print $1, $2, $3, $4 }' overlaps.tbl > "$3"
