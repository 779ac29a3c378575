#!/bin/bash
# Writes four images of 100 pixels. Each line has a pixel's brightness, and 1 if it shows an atom.
set -euo pipefail

for image in 1 2 3 4; do
  for pixel in {1..100}; do
    atom=$((pixel % 5 == 0))
    echo "$((atom * 50 + (pixel * 37 + image * 11) % 47)) $atom"
  done > "@outputdir/image-$image.txt"
done
