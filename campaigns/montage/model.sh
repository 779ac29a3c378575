#!/bin/bash
# Finds the plane to subtract from each image, from fits/*/fit.tbl. Each line of planes.txt has a name and A, B and C.
set -euo pipefail

{
    head -n 1 fits/1/fit.tbl
    tail -q -n +2 fits/*/fit.tbl | sort -k 1,1n -k 2,2n
} > fits.tbl
mBgModel projected.tbl fits.tbl corrections.tbl
awk '/^[|\\]/ { next } NR == FNR { sub("/.*", "", $NF); name[$1] = $NF; next } { print name[$1], $2, $3, $4 }' \
    projected.tbl corrections.tbl > planes.txt
