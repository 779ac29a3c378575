#!/usr/bin/env bash
# Measures: installs what a group needs, builds Release, prints a table, and writes every figure as flat JSON.
#
#   ./bench.sh                      lists the groups
#   ./bench.sh NAME [--json FILE]   runs one, in up to 40 minutes
#   ./bench.sh activities|archive|distance|objectives|selection|sites|workers --only PART,... [--json FILE]
#                                   only the parts with such names, such as all4.batch1, references or daemons10
#   ./bench.sh lab [--agents N] [--only join|kill|sites] [--json FILE]
#                                   N agents, not 30, join at once, lose a quarter, or span sites
#   ./bench.sh overlay [--data FOLDER] [--json FILE]
#                                   also on the measured latencies of a folder (docs/design/overlay.md)
#   ./bench.sh faults [--seeds N] [--only NAME,...] [--jobs N] [--within SECONDS] [--again] [--json FILE]
#                                   harms real daemons (docs/design/testing.md); goes on where it was interrupted
#   ./bench.sh fuzz [--seconds N] [--seed N] [--only TEXT]
#                                   gives each parser's property tests random inputs for N seconds (default: 20), in 2 GiB
#   ./bench.sh histories [--seeds N] [--from N] [--only FEATURE,...] [--open-faults] [--shrink N] [--replay PARTS]
#                                   compares random campaigns on real daemons with a reference (docs/design/testing.md)
#
# SWARM_PUBLISHED names a build to measure instead of compiling one. NATIVE_AGENT=false measures the program on .NET.
# Exit codes: 0 measured · 1 the build or a measurement failed · 2 wrong usage, or something is missing
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
cd "$root"

case ${1:-} in
  "" | activities | analysis | archive | core | disasters | distance | expansion | faults | fuzz | histories | lab | objectives | overlay | pegasus | policies | prediction | selection | sites | triggers | workers) ;;
  *) sed -n '2,20s/^# \{0,1\}//p' bench.sh >&2; exit 2 ;;
esac
# What faults, fuzz, histories, lab, overlay, selection and sites are told, their programs check.
if ! [[ ${1:-} =~ ^(activities|archive|distance|faults|fuzz|histories|lab|objectives|overlay|selection|sites|workers)$ ]] && [ -n "${2:-}" ] && { [ "$2" != --json ] || [ $# -ne 3 ]; }; then
  sed -n '2,20s/^# \{0,1\}//p' bench.sh >&2; exit 2
fi

command -v dotnet >/dev/null || { echo "bench.sh: the .NET SDK is missing; global.json names the version" >&2; exit 2; }
case ${1:-} in
  activities | workers) scripts/install.sh bench peers || exit 2 ;;
  archive | lab | selection | sites) scripts/install.sh bench || exit 2 ;;
  distance) scripts/install.sh run iproute2 socat || exit 2 ;;
  pegasus) scripts/install.sh run time || exit 2 ;;
  triggers) scripts/install.sh run || exit 2 ;;
  prediction) scripts/install.sh run campaigns || exit 2 ;;
  # A test whose tool cannot be had says that it did not run, and why.
  faults) scripts/install.sh faults || true ;;
esac

# Both make a build two to four times slower.
unset MSBUILDDISABLENODEREUSE UseSharedCompilation
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
if [ "${1:-}" = fuzz ]; then shift; exec tests/fuzz.sh "$@"; fi
if [ "${1:-}" = histories ]; then shift; exec tests/histories.sh "$@"; fi
# Real daemons are those of ./install.sh. The other groups start none.
if ! [[ ${1:-} =~ ^(analysis|core|disasters|expansion|objectives|overlay|policies)?$ ]]; then
  scripts/publish.sh artifacts/swarm --native >&2 || { echo "bench.sh: building swarm failed" >&2; exit 1; }
fi
unset SWARM_PUBLISHED
program=Swarm.Benchmarks
if [ "${1:-}" = faults ]; then program=Swarm.Faults; export SWARM_PUBLISHED=$root/artifacts/swarm; shift; fi
dotnet build tests/$program -c Release -p:RunAnalyzers=false -nologo -v quiet -clp:NoSummary >&2 \
  || { echo "bench.sh: building $program failed" >&2; exit 1; }
[ "${1:-}" != workers ] || scripts/build-worker.sh artifacts/swarm
if [ "${1:-}" = objectives ]; then
  dotnet build tests/Swarm.Optimum -c Release -nologo -v quiet -clp:NoSummary >&2 || { echo "bench.sh: building OR-Tools' solver failed" >&2; exit 1; }
fi
echo "$(nproc) cores, $(awk '/MemTotal/ {printf "%.0f GiB", $2 / 1048576}' /proc/meminfo), $(uname -sr), .NET $(dotnet --version)" >&2
if [ -z "${1:-}" ] && [ $program != Swarm.Faults ]; then
  echo "faults       real daemons under kills, partitions, disk and clock faults, with the invariants checked"
  echo "fuzz         the parsers and codecs with random and damaged inputs, under a limit on memory"
  echo "histories    random campaigns that are run, edited and resumed on real daemons, against a sequential reference"
fi
exec dotnet exec "artifacts/bin/$program/release/$program.dll" "$@"
