#!/usr/bin/env bash
# ./bench.sh fuzz: runs the properties of Swarm.UnitTests/Fuzzing one after another, for longer than a test run does.
# A failure prints its input and seed; --seed N --seconds 0 repeats it. --only takes a part of a test's full name.
set -euo pipefail
cd "$(dirname "$0")/.."

seconds=20 seed=$((RANDOM * 32768 + RANDOM)) only=Fuzzing
while [ $# -gt 0 ]; do
  if [[ $1 = --seconds && ${2:-} =~ ^[0-9]{1,6}$ ]]; then seconds=$((10#$2))
  elif [[ $1 = --seed && ${2:-} =~ ^[0-9]{1,18}$ ]]; then seed=$2
  elif [[ $1 = --only && ${2:-} =~ ^[A-Za-z0-9_.]+$ ]]; then only=$2
  else echo "usage: ./bench.sh fuzz [--seconds N] [--seed N] [--only TEXT]" >&2; exit 2
  fi
  shift 2
done

dotnet build tests/Swarm.UnitTests -c Release -nologo -v quiet -clp:NoSummary >&2 || exit 1
figures=$(mktemp -d)
trap 'rm -rf "$figures"' EXIT
echo "First seed $seed, $seconds s for each property" >&2
status=0
dotnet test artifacts/bin/Swarm.UnitTests/release/Swarm.UnitTests.dll --nologo \
  --filter "FullyQualifiedName~UnitTests.Fuzzing&FullyQualifiedName~$only" \
  --results-directory "$figures/results" --blame-hang-timeout "$((seconds + 120))s" --blame-hang-dump-type none \
  -e DOTNET_GCHeapHardLimit=0x80000000 -e SWARM_FUZZ_SEED="$seed" -e SWARM_FUZZ_SECONDS="$seconds" \
  -e SWARM_FUZZ_FIGURES="$figures" -- xUnit.ParallelizeTestCollections=false \
  RunConfiguration.TreatNoTestsAsError=true >&2 || status=1
find "$figures" -maxdepth 1 -type f -exec cat {} + | sort
exit $status
