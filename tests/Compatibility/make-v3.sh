#!/usr/bin/env bash
# Makes state.tar.gz of 0.3.0 with that release's own binary. See README.md.
#
#   tests/Compatibility/make-v3.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER
set -euo pipefail
# shellcheck source=tests/Compatibility/fixture-pipelines.sh
source "$(dirname "$0")/fixture-pipelines.sh"

fill_alpha
kill_and_pack "${reports[@]}"
