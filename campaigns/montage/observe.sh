#!/bin/bash
# observe.sh SIDE FOLDER: simulates SIDE x SIDE overlapping exposures of a spiral galaxy, as field-ROW-COLUMN.fits.
set -euo pipefail

side=$1
[[ $side =~ ^[2-9]$ ]] || { echo "observe.sh: SIDE is '$side'; give a number from 2 to 9" >&2; exit 2; }
mkdir -p "$2"
for row in $(seq "$side"); do
    for column in $(seq "$side"); do
        LC_ALL=C awk -v side="$side" -v row="$row" -v column="$column" -f "$(dirname "$0")/exposure.awk" \
            > "$2/field-$row-$column.fits"
    done
done
