#!/usr/bin/env bash
# Publishes the precompiled command, with its own runtime, into FOLDER. A relative FOLDER is below the checkout.
#
#   scripts/publish.sh FOLDER [OPTION of dotnet publish]...
#   scripts/publish.sh FOLDER --portable   with the native program in front (src/Swarm.Native), for glibc 2.28
#   scripts/publish.sh FOLDER --native     the same, but for this host's glibc if that one cannot be had
#
# NATIVE_AGENT=false leaves the native program out. If SWARM_PUBLISHED names a folder that was published before, and
# there is no option of dotnet publish, that is copied, whichever kind of build it is.
# Exit codes: 0 done · 1 the build failed · 2 bad usage · 3 the command works, but lacks the native program.
set -euo pipefail
[[ $# -gt 0 && $1 != -* ]] || { sed -n '2,10s/^# \{0,1\}//p' "$0" >&2; exit 2; }
cd "$(dirname "$0")/.."

folder=$1 kind='' gives_way=0
shift
[[ $* != --native && $* != --portable ]] || { kind=$1; shift; }
common=(-p:RunAnalyzers=false -nodeReuse:false -nologo -v quiet -clp:NoSummary)
export DOTNET_TieredPGO=0   # the compiler ends before profiling its own code pays off

copy_published() {
  [ -x "$SWARM_PUBLISHED/swarm" ] \
    || { echo "publish.sh: there is no swarm in $SWARM_PUBLISHED; unset SWARM_PUBLISHED to build one" >&2; exit 2; }
  [ ! "$folder" -ef "$SWARM_PUBLISHED" ] || return 0
  mkdir -p "$folder"
  rm -f "$folder/swarm-managed"
  cp -R --reflink=auto --remove-destination "$SWARM_PUBLISHED/." "$folder"
}

publish_managed() {
  rm -f "$folder/swarm-managed"
  nice -n "$gives_way" dotnet publish src/Swarm.Cli -o "$folder" "$@" "${common[@]}" </dev/null
}

publish_native() {
  if [[ $kind = --native && -z ${WORKER_SYSROOT:-} ]]; then
    WORKER_SYSROOT=$(scripts/find-sysroot.sh || echo /)
    export WORKER_SYSROOT
  fi
  dotnet build src/Swarm.Cli -c Release "${common[@]}"

  # Both compilers leave cores idle, so they run side by side, and only one may touch the projects that they share.
  # The native one takes several times as long, so the other gets the time that it leaves, at a niceness of 10.
  gives_way=$(($(nice) < 10 ? 10 - $(nice) : 0))
  # Unlike a background job, a pipeline ends with Ctrl-C.
  scripts/build-native.sh Native "$folder/swarm-native" -p:BuildProjectReferences=false -p:RestoreRecursive=false 2>&1 \
    | { publish_managed && cat >&2; } || exit $((PIPESTATUS[1] == 0 ? 3 : 1))
  mv "$folder/swarm" "$folder/swarm-managed"
  mv "$folder/swarm-native" "$folder/swarm"
  [ "${WORKER_SYSROOT:-}" != / ] \
    || echo "publish.sh: this build needs a glibc as new as this host's; for older hosts, build with micromamba" >&2
}

if [[ -n ${SWARM_PUBLISHED:-} && $# = 0 ]]; then
  copy_published
elif [[ -n $kind && ${NATIVE_AGENT:-true} != false ]]; then
  publish_native
else
  publish_managed "$@"
fi
