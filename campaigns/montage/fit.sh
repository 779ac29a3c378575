#!/bin/bash
# fit.sh NUMBER NUMBER NAME NAME: fits a plane to the difference of the images in plus/ and minus/, as fit.tbl.
set -euo pipefail

# Images whose outlines overlap may have too few common pixels. mFitExec then writes a table without a row.
mDiff "plus/$3.fits" "minus/$4.fits" diff.fits region.hdr | tee status || grep -qi overlap status
printf '|%8s|%8s|%12s|\n %8d %8d %12s \n' cntr1 cntr2 diff "$1" "$2" diff.fits > pair.tbl
mFitExec pair.tbl fit.tbl .
