#!/bin/bash
# list.sh FOLDER TABLE: writes Montage's table of the images in a folder, ordered by name.
# By itself mImgtbl takes them in the order of the file system, which changes the rounding of later steps.
set -euo pipefail

names=$(mktemp)
trap 'rm -f "$names"' EXIT
{
    printf '|%-80s|\n' fname char
    find "$1" -name '*.fits' ! -name '*_area.fits' -printf ' %P\n' | LC_ALL=C sort
} > "$names"
mImgtbl -t "$names" "$1" "$2"
