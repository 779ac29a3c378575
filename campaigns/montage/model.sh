#!/bin/bash
# model.sh TABLE FOLDER PLANES: finds the plane to subtract from each image of TABLE, from FOLDER/*/fit.tbl.
# Each line of PLANES has a name and A, B and C.
set -euo pipefail

{
    head -n 1 "$2"/1/fit.tbl
    tail -q -n +2 "$2"/*/fit.tbl | sort -k 1,1n -k 2,2n
} > fits.tbl
mBgModel "$1" fits.tbl corrections.tbl
awk '/^[|\\]/ { next } NR == FNR { sub("/.*", "", $NF); name[$1] = $NF; next } { print name[$1], $2, $3, $4 }' \
    "$1" corrections.tbl > "$3"
