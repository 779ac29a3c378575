#!/usr/bin/env bash
# Makes state.tar.gz of 0.2.0 with that release's own binary. See README.md.
#
#   tests/Compatibility/make-v2.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER
set -euo pipefail
# shellcheck source=tests/Compatibility/fixture-steps.sh
source "$(dirname "$0")/fixture-steps.sh"

start alpha
add_history
trim_and_restart
add_unfinished
save_reports
kill_and_pack "${reports[@]}"
