#!/bin/bash
# fit.sh NUMBER NUMBER FOLDER FOLDER HEADER TABLE: fits a plane to the difference of two images, each NAME/NAME.fits.
set -euo pipefail

# Images whose outlines overlap may have too few common pixels. mFitExec then writes a table without a row.
mDiff "$3/${3##*/}.fits" "$4/${4##*/}.fits" diff.fits "$5" | tee status || grep -qi overlap status
printf '|%8s|%8s|%12s|\n %8d %8d %12s \n' cntr1 cntr2 diff "$1" "$2" diff.fits > pair.tbl
mFitExec pair.tbl "$6" .
