#!/usr/bin/env bash
# Installs what the tests need, builds once in Release, and runs the linters and the tests.
#
#   ./test.sh            all but the slow tests, which have the trait Tier=Full; it says what it left out
#   ./test.sh --all      everything, and builds the benchmarks and the fault suite too
#   ./test.sh --fast     the unit tests alone: no analyzers, no external tools, nothing installed
#
# The last line is the sum: "N passed, N failed", and ", N skipped" when some were. The exit code is 0 only if something
# ran and nothing failed. With SWARM_REQUIRE_TOOLS=1 a missing tool is a failure instead of a skipped test.
set -uo pipefail
cd "$(dirname "$0")" || exit

case ${1:-} in
  "") tier=default ;;
  --all) tier=all ;;
  --fast) tier=fast ;;
  *) sed -n '2,9s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac

command -v dotnet >/dev/null || { echo "test.sh: the .NET SDK is missing; global.json names the version" >&2; exit 2; }
[ $tier = fast ] || scripts/install.sh test || exit $?
SECONDS=0

# Both make a build two to four times slower.
unset MSBUILDDISABLENODEREUSE UseSharedCompilation
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Hundreds of short-lived processes start faster without profiling and without remapping each page of compiled code.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0
export VSTEST_CONNECTION_TIMEOUT=900   # a test host of the lowest priority is slow to start
simulator_gen0=0x4000000   # what a simulation allocates dies young
lanes=$(nproc)             # test classes that run at a time
results=$PWD/artifacts/test-results
rm -rf "$results"; mkdir -p "$results"
declare -A running=()   # name -> process id, which is also the id of its process group
declare -A shown=()     # name -> how many of its failed tests were printed
as=""
hang_limit=10m          # a test host in which no test starts or ends for this long is killed, and names its tests
broken=0                # failures that no failed test accounts for

# A job writes its exit code to a file. Its id alone says nothing once it has ended, because a long run reuses ids.
is_running() { [ ! -e "$results/$1.code" ] && kill -0 "${running[$1]}" 2>/dev/null; }

cleanup() {
  local name
  for name in "${!running[@]}"; do
    if is_running "$name"; then kill -TERM -- "-${running[$name]}"; fi
  done
  dotnet build-server shutdown
}
trap 'cleanup >/dev/null 2>&1' EXIT
trap 'exit 130' INT TERM

say() { printf '%2d:%02d  %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

# start NAME NICENESS COMMAND...: in the background, with Ctrl-C enabled for the programs that tests interrupt.
start() {
  set -m
  (
    nice -n "$2" env --default-signal=INT "${@:3}"
    code=$?
    times >"$results/$1.times"
    echo $code >"$results/$1.part" && mv "$results/$1.part" "$results/$1.code"
  ) >"$results/$1.log" 2>&1 </dev/null &
  running[$1]=$!
  set +m
}

# start_tests NAME NICENESS PROJECT PARALLEL_CLASSES [FILTER]: $as names the scripts that wrap it, if any.
start_tests() {
  local filter=${5:-}
  [ $tier = all ] || filter+="${filter:+&}Tier!=Full"
  start "$1" "$2" ${as:-} dotnet test "artifacts/bin/Swarm.$3/release/Swarm.$3.dll" ${filter:+--filter "$filter"} \
    --results-directory artifacts/test-results --logger "trx;LogFileName=$1.trx" --logger "console;verbosity=normal" \
    "--blame:CollectHangDump;HangDumpType=None;TestTimeout=$hang_limit" \
    -- "xUnit.MaxParallelThreads=$4"
}

# Prints new failures at once, because a run that is stopped from outside never reaches its summary.
show_failures() {
  local failed
  failed=$(grep -c '^  Failed ' "$results/$1.log")
  awk -v skip="${shown[$1]:-0}" '/^  (Passed|Skipped) / { left = 0 } /^  Failed / && ++seen > skip { left = 25 } left-- > 0' \
    "$results/$1.log" | cut -c1-400
  shown[$1]=$failed
}

progress() {
  local name line="" passed failed
  for name in "${!running[@]}"; do
    show_failures "$name"
    is_running "$name" || continue
    passed=$(grep -c '^  Passed ' "$results/$name.log")
    failed=$(grep -c '^  Failed ' "$results/$name.log")
    line+="$name"
    [ "$passed" = 0 ] || line+=" $passed passed"
    [ "$failed" = 0 ] || line+=" $failed FAILED"
    line+=", "
  done
  say "running: ${line%, }"
}

# finish NAME...: waits for these, and reports on everything that runs twice a minute.
finish() {
  local name code cpu reported=$SECONDS
  for name in "$@"; do
    while is_running "$name"; do
      sleep 1
      if ((SECONDS - reported >= 30)); then progress; reported=$SECONDS; fi
    done
    code=$(cat "$results/$name.code" 2>/dev/null || echo 137)   # without the file, it was killed
    unset "running[$name]"
    show_failures "$name"
    cpu=$(awk -F '[ms ]' 'NR == 2 { printf ", %d s of CPU time", ($1 + $4) * 60 + $2 + $5 }' "$results/$name.times" 2>/dev/null)
    say "$name: $([ "$code" -eq 0 ] && echo passed || echo FAILED)$cpu"
    if [ "$code" -ne 0 ] &&
      { ! grep -qs 'outcome="Failed" testListId' "$results/$name.trx" || grep -q '^Test Run Aborted' "$results/$name.log"; }; then
      tail -n 30 "$results/$name.log"
      echo "$name ended with code $code: see artifacts/test-results/$name.log"
      broken=$((broken + 1))
    fi
  done
}

quiet=(-nologo -v quiet -clp:NoSummary)

build() {
  case $tier in
    fast) dotnet build tests/Swarm.UnitTests -c Release -p:RunAnalyzers=false "${quiet[@]}" ;;
    default) dotnet build tests/default.slnf -c Release -p:AnalyzeOnlyReleased=true "${quiet[@]}" ;;
    all) dotnet build Swarm.sln -c Release "${quiet[@]}" ;;
  esac
}

# The end-to-end tests drive the precompiled command that users get.
publish() {
  export SWARM_PUBLISHED=$PWD/artifacts/swarm
  dotnet publish src/Swarm.Cli -o "$SWARM_PUBLISHED" -p:RunAnalyzers=false "${quiet[@]}" &&
    { [ $tier != all ] || ./demo.sh --build-only >/dev/null; }
}

give_up() { echo "the build failed, nothing was tested"; echo "0 passed, 1 failed"; exit 1; }

start_listing() {
  local project libraries=()
  for project in UnitTests IntegrationTests EndToEndTests BrowserTests; do
    libraries+=("artifacts/bin/Swarm.$project/release/Swarm.$project.dll")
  done
  start left-out 19 dotnet test "${libraries[@]}" --list-tests --filter Tier=Full
}

say_left_out() {
  echo "Left out, and run by ./test.sh --all:"
  sed -n 's/^ *Swarm\.\([A-Za-z]*Tests\)\..*/\1/p' "$results/left-out.log" | sort | uniq -c |
    awk '{ printf "  %d slow tests of Swarm.%s\n", $1, $2 }'
  echo "  dotnet format, and the analyzers except those of the released libraries"
  echo "  the build of the benchmarks and the fault suite"
  echo "artifacts/test-results/left-out.log names these tests."
}

say building
build || give_up

if [ $tier = fast ]; then
  DOTNET_GCgen0size=$simulator_gen0 start_tests UnitTests 0 UnitTests "$lanes"
  finish UnitTests
  echo "Left out: the linters, the slow unit tests, and all tests with real tools; see ./test.sh --help."
else
  # An agent takes two seconds of CPU to start, and the agents' timeouts are real. So the end-to-end tests share the
  # machine with work of lower priority, which fills the time in which they wait: the simulations, the linters and
  # the builds of the installation tests. None of these has a deadline.
  hang_limit=30m DOTNET_GCgen0size=$simulator_gen0 start_tests CoreTests 19 UnitTests 1 'FullyQualifiedName~UnitTests.Core.'
  if [ $tier = all ]; then
    start lint 19 scripts/lint.sh
  else
    start lint 19 scripts/lint.sh --quick
    start_listing
  fi
  publish || give_up
  say built

  as="scripts/as-user.sh scripts/with-compiler.sh" start_tests EndToEndTests 0 EndToEndTests "$lanes" \
    'FullyQualifiedName!~EndToEndTests.Installation.&User!=Root'
  if [ $tier = all ]; then
    # Its builds precede its first test. They go before the simulations, or its tests would run alone at the end.
    hang_limit=65m as="scripts/as-user.sh scripts/with-compiler.sh" start_tests InstallationTests 5 EndToEndTests 1 \
      'FullyQualifiedName~EndToEndTests.Installation.'
  fi
  finish EndToEndTests

  # These test hosts spend a sixth of their CPU time on spinning, and on optimising code that seldom runs again.
  export DOTNET_TC_CallCountThreshold=0x1000 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
  # Many integration tests wait for Slurm or a server, so more of them run at a time, with one more suite beside them.
  start_tests IntegrationTests 0 IntegrationTests $((lanes + 1))
  if [ $tier = all ]; then
    start_tests RootTests 0 EndToEndTests 1 'User=Root'
    finish RootTests
    as=scripts/as-user.sh start_tests BrowserTests 0 BrowserTests 1
    finish BrowserTests
  fi
  start_tests UnitTests 0 UnitTests 1 'FullyQualifiedName!~UnitTests.Core.'
  finish IntegrationTests UnitTests
  finish "${!running[@]}"
  [ $tier = all ] || say_left_out
fi

scripts/sum-trx.sh "$results" "$broken"
