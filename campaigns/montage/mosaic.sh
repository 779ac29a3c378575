#!/bin/bash
# mosaic.sh FOLDER HEADER FITS PNG: adds the images in FOLDER/*/ to a mosaic, and draws it.
set -euo pipefail

# The order of the sum changes its rounding, so it follows the images' names.
mkdir corrected
cp "$1"/*/*.fits corrected/
./list.sh corrected corrected.tbl
mAdd -p corrected corrected.tbl "$2" "$3"
mViewer -ct 4 -gray "$3" 0.5% 99.95% log -out "$4"
