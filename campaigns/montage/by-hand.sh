#!/bin/bash
# by-hand.sh [FOLDER [SIDE]]: makes the mosaic on this machine with Montage's own loops, in a new FOLDER (by-hand).
# The campaign's mosaic.fits and mosaic.png must equal those in FOLDER byte for byte.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
mkdir "${1:-by-hand}"
cd "${1:-by-hand}"
mkdir projected differences corrected

"$here/observe.sh" "${2:-3}" raw
"$here/list.sh" raw raw.tbl
mMakeHdr raw.tbl region.hdr

mProjExec -p raw raw.tbl region.hdr projected projection.tbl
"$here/list.sh" projected projected.tbl

mOverlaps projected.tbl overlaps.tbl
mDiffExec -p projected overlaps.tbl region.hdr differences
mFitExec overlaps.tbl fits.tbl differences
mBgModel projected.tbl fits.tbl corrections.tbl
mBgExec -p projected projected.tbl corrections.tbl corrected

"$here/list.sh" corrected corrected.tbl
mAdd -p corrected corrected.tbl region.hdr mosaic.fits
mViewer -ct 4 -gray mosaic.fits 0.5% 99.95% log -out mosaic.png
sha256sum mosaic.fits mosaic.png
