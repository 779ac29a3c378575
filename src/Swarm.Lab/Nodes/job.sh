# shellcheck shell=sh
# Sourced by every witnessed job of an experiment, with the job's command as its arguments. The node appends the
# functions lab_begin and lab_end, which write the witness, and the call of lab_run.

# lab_replay SECONDS [FILE BYTES]...: takes the time at this agent's speed, and writes files that differ between jobs.
lab_replay() {
  if [ "$LAB_SPEED" = 1 ]; then sleep "$1"; else sleep "$(awk "BEGIN { printf \"%.3f\", $1 / $LAB_SPEED }")"; fi
  shift
  while [ $# -gt 0 ]; do
    case $1 in */*) mkdir -p -- "${1%/*}" ;; esac
    yes -- "$SWARM_ACTIVITY $1" 2>/dev/null | head -c "$2" >"$1" || return
    shift 2
  done
}

lab_run() {
  lab_begin
  if [ -s "${LAB_FOLDER}failing" ] && read -r permille <"${LAB_FOLDER}failing" \
    && [ $(($(od -An -N3 -tu4 /dev/urandom) % 1000)) -lt "$permille" ]; then
    echo "$SWARM_ACTIVITY" >>"${LAB_FOLDER}failed"
    echo "the experiment fails this attempt" >&2
    exit 1
  fi

  # As for the shell plugin, a program in the working directory needs no path.
  if [ "$1" != lab_replay ] && [ "${1#/}" = "$1" ] && [ -f "$1" ] && [ -x "$1" ]; then
    program=./$1
    shift
    set -- "$program" "$@"
  fi

  "$@" || exit
  lab_end
}
