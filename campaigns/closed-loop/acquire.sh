#!/bin/sh
# A simulated microscope. It prints "X Y SIGNAL" for one spot of the sample, or for each spot of a raster.
#
#   acquire.sh spot X Y
#   acquire.sh raster SIDE
#
# The sample is a unit square with two domains. The signal goes from 0 to 1 across the curved wall between them.
exec awk -v mode="$1" -v first="$2" -v second="${3:-}" '
  function measure(x, y) {
    printf "%.4f %.4f %.3f\n", x, y, 1 / (1 + exp(-400 * (y - 0.3 - 0.35 * x - 0.12 * sin(7 * x))))
  }
  BEGIN {
    if (mode == "spot") { measure(first, second); exit }
    for (row = 0; row < first; row++)
      for (column = 0; column < first; column++) measure((column + 0.5) / first, (row + 0.5) / first)
  }'
