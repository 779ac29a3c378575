#!/usr/bin/env bash
# ./bench.sh histories: plays random histories on real daemons (docs/design/testing.md), as an ordinary user.
# It tests the command in SWARM_PUBLISHED if that is set, and otherwise publishes the checkout's.
set -euo pipefail
cd "$(dirname "$0")/.."

export SWARM_HISTORIES_SEEDS=40 SWARM_HISTORIES_SHRINK=30 SWARM_REQUIRE_TOOLS=1
while [ $# -gt 0 ]; do
  if [ "$1" = --open-faults ]; then export SWARM_HISTORIES_OPEN_FAULTS=1; shift; continue
  elif [[ $1 = --seeds && ${2:-} =~ ^[1-9][0-9]{0,5}$ ]]; then SWARM_HISTORIES_SEEDS=$2
  elif [[ $1 = --from && ${2:-} =~ ^[0-9]{1,9}$ ]]; then export SWARM_HISTORIES_FROM=$2
  elif [[ $1 = --shrink && ${2:-} =~ ^[0-9]{1,4}$ ]]; then SWARM_HISTORIES_SHRINK=$2
  elif [[ $1 = --jobs && ${2:-} =~ ^[1-9][0-9]?$ ]]; then export SWARM_HISTORIES_JOBS=$2
  elif [[ $1 = --only && ${2:-} =~ ^[a-z,-]+$ ]]; then export SWARM_HISTORIES_ONLY=$2
  elif [[ $1 = --replay && ${2:-} =~ ^[a-z0-9:,-]+$ ]]; then export SWARM_HISTORIES_REPLAY=$2
  else
    echo "usage: ./bench.sh histories [--seeds N] [--from N] [--jobs N] [--only FEATURE,...] [--open-faults] [--shrink N] [--replay PARTS]" >&2
    exit 2
  fi
  shift 2
done

scripts/install.sh test || exit 2
quiet=(-p:RunAnalyzers=false -nologo -v quiet -clp:NoSummary)
if [ -z "${SWARM_PUBLISHED:-}" ]; then
  scripts/publish.sh artifacts/swarm >&2 || exit 1
  export SWARM_PUBLISHED=$PWD/artifacts/swarm
fi
dotnet build tests/Swarm.EndToEndTests -c Release "${quiet[@]}" >&2 || exit 1

# The runner prints each line as it is written, and all of them again at the end.
scripts/as-user.sh scripts/with-compiler.sh dotnet test artifacts/bin/Swarm.EndToEndTests/release/Swarm.EndToEndTests.dll \
  --nologo --filter Histories_with_all_features --logger "console;verbosity=detailed" \
  -- xUnit.ShowLiveOutput=true RunConfiguration.TreatNoTestsAsError=true 2>&1 |
  sed -un '/Standard Output Messages:/,$d; s/^.*\[OUTPUT\] //p; /^ *Error Message:/,/^ *Stack Trace:/p'
