# shellcheck shell=bash
# Sourced by test.sh: runs its parts as background jobs, and reports on them. A job NAME writes $results/NAME.*.
#
# $results/NAME.todo exists until the job has passed. It holds the filter of the tests that remain.

results=$PWD/artifacts/test-results
declare -A running=()   # name -> process id, which is also the id of its process group
declare -A shown=()     # name -> how many of its failed tests were printed
broken=0                # failures that no failed test accounts for

say() { printf '%2d:%02d  %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$*"; }

# A job writes its exit code to a file. Its id alone says nothing once it has ended, because a long run reuses ids.
is_running() { [ ! -e "$results/$1.code" ] && kill -0 "${running[$1]}" 2>/dev/null; }

stop_jobs() {
  local name
  for name in "${!running[@]}"; do
    if is_running "$name"; then kill -TERM -- "-${running[$name]}"; fi
  done
}

# start NAME NICENESS [VARIABLE=VALUE]... COMMAND...: with Ctrl-C enabled for the programs that tests interrupt.
start() {
  rm -f "$results/$1".{code,times,trx}
  set -m
  (
    nice -n "$2" env --default-signal=INT "${@:3}"
    status=$?
    times >"$results/$1.times"
    echo $status >"$results/$1.part" && mv "$results/$1.part" "$results/$1.code"
  ) >"$results/$1.log" 2>&1 </dev/null &
  running[$1]=$!
  set +m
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
  local name line="" passed
  for name in "${!running[@]}"; do
    show_failures "$name"
    passed=$(grep -c '^  Passed ' "$results/$name.log")
    line+="$name"
    [ "$passed" = 0 ] || line+=" $passed passed"
    [ "${shown[$name]}" = 0 ] || line+=" ${shown[$name]} FAILED"
    line+=", "
  done
  say "running: ${line%, }"
}

# The filter that selects a job's failed tests. It is empty if the job failed in another way, such as by a crash.
failed_tests() {
  [ -e "$results/$1.trx" ] && ! grep -q '^Test Run Aborted' "$results/$1.log" || return 0
  sed -n 's/.*<UnitTestResult .* testName="\([A-Za-z0-9_.+]*\).* outcome="Failed".*/FullyQualifiedName=\1/p' \
    "$results/$1.trx" | sort -u | paste -sd '|'
}

report() {
  local code cpu failed
  code=$(cat "$results/$1.code" 2>/dev/null || echo 137)   # without the file, it was killed
  unset "running[$1]"
  show_failures "$1"
  cpu=$(awk -F '[ms ]' 'NR == 2 { printf ", %d s of CPU time", ($1 + $4) * 60 + $2 + $5 }' "$results/$1.times" 2>/dev/null)
  if [ "$code" -eq 0 ]; then
    say "$1: passed$cpu"
    rm -f "$results/$1.todo"
    return
  fi

  say "$1: FAILED$cpu"
  failed=$(failed_tests "$1")
  if [ -z "$failed" ]; then
    tail -n 30 "$results/$1.log"
    echo "$1 ended with code $code: see artifacts/test-results/$1.log"
    broken=$((broken + 1))
  elif [ ${#failed} -lt 100000 ]; then   # an argument has at most 128 KiB
    echo "$failed" >"$results/$1.todo"
  fi
}

# finish NAME...: waits for those of these that run. Meanwhile it reports every job that ends, and progress twice a minute.
finish() { local awaited; for awaited; do finish_either "$awaited" "$awaited"; done; }

# finish_either NAME NAME: the same until one of the two does not run.
finish_either() {
  local name reported=$SECONDS
  while [[ ${running[$1]:-} && ${running[$2]:-} ]]; do
    if ((SECONDS - reported >= 30)); then progress; reported=$SECONDS; fi
    ! is_running "$1" || sleep 1
    for name in "${!running[@]}"; do
      is_running "$name" || report "$name"
    done
  done
}
