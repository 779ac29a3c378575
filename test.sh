#!/usr/bin/env bash
# Installs what the tests need, builds once in Release, and runs the linters and the tests.
#
#   ./test.sh [PART...]         all but the slow tests, which have the trait Tier=Full; it says what it left out
#   ./test.sh --ci [PART...]    also all linters and analyzers, and the slow tests with the trait Run=CI
#   ./test.sh --all [PART...]   everything; this and --ci test the native agent, unless NATIVE_AGENT=false
#   ./test.sh --failed          what failed or did not finish in the latest run of each part
#   ./test.sh --fast            the unit tests alone: no analyzers, no external tools, nothing installed
#
# The parts are lint, core, unit, integration and end-to-end; --ci and --all add analyzers, browser and root.
# The last line is the sum: "N passed, N failed", and ", N skipped" when some were. The exit code is 0 only if something
# ran and nothing failed. With SWARM_REQUIRE_TOOLS=1 a missing tool is a failure instead of a skipped test.
set -uo pipefail
cd "$(dirname "$0")" || exit
source scripts/test-jobs.sh

die() { echo "test.sh: $*" >&2; exit 2; }

# 1. What runs

declare -A tests_of=(
  [core]='FullyQualifiedName~UnitTests.Core.' [unit]='FullyQualifiedName!~UnitTests.Core.'
  [integration]='FullyQualifiedName~Swarm.' [browser]='FullyQualifiedName~Swarm.'
  [end-to-end]='User!=Root' [root]='User=Root'
)
parts=(lint core unit integration end-to-end)
tier=--default
[[ ${1:-} != -* ]] || { tier=$1; shift; }
case $tier in
  --default) tools=test-default selection='&Tier!=Full' ;;
  --ci) tools=test selection='&(Tier!=Full|Run=CI)' parts+=(analyzers browser root) ;;
  --all) tools=test selection='' parts+=(analyzers browser root) ;;
  --fast) tools='' selection='&Tier!=Full' parts=(core unit) ;;
  --failed)
    tools=''
    mapfile -t parts < <(find "$results" -maxdepth 1 -name '*.todo' -printf '%f\n' 2>/dev/null | sed 's/\.todo$//')
    [ ${#parts[@]} -gt 0 ] || die "no run has left a failure to repeat" ;;
  *) sed -n '2,12s/^# \{0,1\}//p' test.sh >&2; exit 2 ;;
esac

# has PART...: whether one of these runs.
has() { local part; for part; do [[ " ${parts[*]} " != *" $part "* ]] || return 0; done; return 1; }

for part; do
  has "$part" || die "'$part' is not a part of this run, which has: ${parts[*]}"
done
[ $# = 0 ] || mapfile -t parts < <(printf '%s\n' "$@" | sort -u)

command -v dotnet >/dev/null || die "the .NET SDK is missing; global.json names the version"
[ -z "$tools" ] || scripts/install.sh $tools || exit $?
SECONDS=0

mkdir -p "$results"
if [ "$tier" != --failed ]; then
  for part in "${parts[@]}"; do echo "${tests_of[$part]:+${tests_of[$part]}$selection}" >"$results/$part.todo"; done
  if has end-to-end root browser; then
    rm -f "$results/native"   # tells --failed which program to test
    [[ $tier = --default || ${NATIVE_AGENT:-true} = false ]] || touch "$results/native"
  fi
fi

# Both make a build two to four times slower.
unset MSBUILDDISABLENODEREUSE UseSharedCompilation
unset SWARM_PUBLISHED SWARM_PREBUILT
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Hundreds of short-lived processes start faster without profiling and without remapping each page of compiled code.
export DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0   # an idle thread that spins takes a core from another process
export VSTEST_CONNECTION_TIMEOUT=900   # a test host of the lowest priority is slow to start
# The C# compiler and most test hosts would optimise much code that seldom runs again.
frugal=(DOTNET_TC_CallCountThreshold=0x1000)

trap '{ stop_jobs; dotnet build-server shutdown; } >/dev/null 2>&1' EXIT
trap 'exit 130' INT TERM

library() { echo "artifacts/bin/Swarm.$1/release/Swarm.$1.dll"; }

# start_tests PART NICENESS PROJECT MOST_CLASSES_AT_ONCE [VARIABLE=VALUE]... [WRAPPER]...
# A test host in which no test starts or ends for $hang_limit is killed, and names its tests.
start_tests() {
  has "$1" || return 0
  start "$1" "$2" "${@:5}" dotnet test "$(library "$3")" --filter "$(cat "$results/$1.todo")" \
    --results-directory artifacts/test-results --logger "trx;LogFileName=$1.trx" --logger "console;verbosity=normal" \
    "--blame:CollectHangDump;HangDumpType=None;TestTimeout=${hang_limit:-10m}" \
    -- "xUnit.MaxParallelThreads=$4" RunConfiguration.TreatNoTestsAsError=true
}

# build NAME COMMAND...: a step without which the tests cannot go on. Its compilers collect garbage less often.
# It gives way to the tests with timeouts, but not so far that it is left to run alone.
build() { start_build "$@"; finish_build "$1"; }
start_build() {
  start "$1" 5 DOTNET_gcConcurrent=0 DOTNET_GCDynamicAdaptationMode=0 DOTNET_GCgen0size=0x8000000 \
    "${frugal[@]}" "${@:2}"
}
finish_build() {
  finish "$1"
  grep -qsx 0 "$results/$1.code" || { echo "the build failed"; echo "0 passed, 1 failed"; exit 1; }
}

# needs BUILD: whether one of the selected end-to-end tests has the trait Needs=BUILD.
needs() {
  has end-to-end && [ "$tier" != --default ] || return 1
  dotnet test "$(library EndToEndTests)" --list-tests --filter "($(cat "$results/end-to-end.todo"))&Needs=$1" |
    grep '^ *Swarm\.' >/dev/null
}

# 2. The builds, beside the parts that do not need the published command

# The linters need no build, and fill the time in which it leaves a core idle.
! has lint || start lint 19 scripts/lint.sh --quick
! has analyzers || start analyzers 19 scripts/lint.sh --format

is_native() { has end-to-end root browser && [ -e "$results/native" ]; }

say building
if has analyzers; then
  projects=(Swarm.sln)
  ! is_native || projects+=(-p:NativeBuildFollows=true)
elif has browser; then
  projects=(Swarm.sln -p:RunAnalyzers=false)
elif has lint integration end-to-end root; then
  projects=(tests/default.slnf -p:RunAnalyzers=false)
else
  projects=(tests/Swarm.UnitTests -p:RunAnalyzers=false)
fi
if has analyzers; then
  build style dotnet build tests/Swarm.StyleRules -c Release -nologo -v quiet -clp:NoSummary
  projects+=("-p:StyleRules=$PWD/$(library StyleRules)")
fi
build build dotnet build "${projects[@]}" -c Release -nologo -v quiet -clp:NoSummary

cores=$(nproc)
is_native || start_tests unit 0 UnitTests "$cores" "${frugal[@]}"
# This part and end-to-end have real timeouts, and start more classes only while a core is free (tests/Scheduling).
start_tests integration 0 IntegrationTests $((cores + 2)) "${frugal[@]}"
# The simulations have no deadlines, so they fill the time in which the native compiler and the other tests wait.
# What a simulation allocates dies young, and it runs long enough for profiling to pay.
hang_limit=60m start_tests core 19 UnitTests "$cores" DOTNET_GCgen0size=0x4000000 DOTNET_TieredPGO=1

if has end-to-end root browser; then
  # The tests drive the published command. The demo and the packages copy it.
  if is_native; then
    # The native compiler and the integration tests use about one core each. The unit tests get the first that is free.
    start_build publish scripts/publish.sh artifacts/swarm --native
    finish_either publish integration
    start_tests unit 0 UnitTests $((cores > 1 ? cores - 1 : 1)) "${frugal[@]}"
    finish_build publish
  else
    build publish scripts/publish.sh artifacts/swarm
  fi
  export SWARM_PUBLISHED=$PWD/artifacts/swarm SWARM_PREBUILT=1
fi

# 3. The parts that drive the published command

! needs Demo || build demo ./demo.sh --build-only
start_tests root 0 EndToEndTests 1 "${frugal[@]}"
! needs Packages || build packages tests/build-packages.sh

finish unit

start_tests end-to-end 0 EndToEndTests $((cores + 6)) scripts/as-user.sh scripts/with-compiler.sh
finish root
start_tests browser 0 BrowserTests 1 "${frugal[@]}" scripts/as-user.sh
finish "${parts[@]}"

# 4. The sum

case $tier in
  --fast) echo "Left out: the linters, the slow unit tests, and all tests with real tools; see ./test.sh --help." ;;
  --default) echo "Left out: the slow tests, the browser tests and the analyzers. ./test.sh --all runs them." ;;
  --ci) echo "Left out: the slow tests without the trait Run=CI. ./test.sh --all runs them." ;;
esac
! compgen -G "$results/*.todo" >/dev/null || echo "./test.sh --failed repeats what has not passed."

reports=() checks=0
for part in "${parts[@]}"; do
  if [ -e "$results/$part.trx" ]; then reports+=("$results/$part.trx")
  elif [ ! -e "$results/$part.todo" ]; then checks=$((checks + 1))
  fi
done
scripts/sum-trx.sh "$results/classes.txt" "$checks" "$broken" "${reports[@]}"
