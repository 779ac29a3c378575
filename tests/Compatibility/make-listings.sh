#!/usr/bin/env bash
# Makes the golden listings of a release by running the listing tests, which must be built in Release. See README.md.
#
#   tests/Compatibility/make-listings.sh PUBLISHED_SWARM_FOLDER OUTPUT_FOLDER [--json-only]
#
# The JSON fields are those of the published binary. surface.txt is that of this checkout's sources.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
SWARM_PUBLISHED=$(cd "${1:?the folder of the published swarm}" && pwd)
export SWARM_PUBLISHED SWARM_REQUIRE_TOOLS=1
out=$(mkdir -p "${2:?the output folder}" && cd "$2" && pwd)

# A test writes its listing before it compares it, and fails if no release has that listing yet.
list() {
  local built=$root/artifacts/bin/$1/release
  find "$built" -maxdepth 1 -name "$2" -delete
  dotnet test "$built/$1.dll" --filter FullyQualifiedName~.Compatibility. || true
  find "$built" -maxdepth 1 -name "$2" -print -exec cp {} "$out" \;
}

list Swarm.EndToEndTests 'json-*.txt'
if [ "${3:-}" != --json-only ]; then
  list Swarm.UnitTests surface.txt
fi
