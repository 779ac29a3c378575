#!/bin/bash
# Adds the images in parts/*/ to mosaic.fits, and draws it as mosaic.png.
set -euo pipefail

# The order of the sum changes its rounding, so it follows the images' names.
mkdir corrected
cp parts/*/*.fits corrected/
./list.sh corrected corrected.tbl
mAdd -p corrected corrected.tbl region.hdr mosaic.fits
mViewer -ct 4 -gray mosaic.fits 0.5% 99.95% log -out mosaic.png
