#!/usr/bin/env bash
# Makes state.tar.gz of 0.4.0 with that release's own binary. See README.md.
# Run it as an ordinary user with bubblewrap, because only then does an agent work for a colleague.
#
#   tests/Compatibility/make-v4.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER
set -euo pipefail
# shellcheck source=tests/Compatibility/fixture-users.sh
source "$(dirname "$0")/fixture-users.sh"

fill_first
fill_alpha
kill_and_pack "${reports[@]}" first init
