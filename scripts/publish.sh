#!/usr/bin/env bash
# Publishes the precompiled command, with its own runtime, into FOLDER. A relative FOLDER is below the checkout.
#
#   scripts/publish.sh FOLDER [OPTION of dotnet publish]...
#   scripts/publish.sh FOLDER --native     with the native program in front (src/Swarm.Native/README.md)
#
# If SWARM_PUBLISHED names a folder that was published before, and no option asks for another build, that is copied.
set -euo pipefail
[[ $# -gt 0 && $1 != -* ]] || { sed -n '2,7s/^# \{0,1\}//p' "$0" >&2; exit 2; }
cd "$(dirname "$0")/.."

publish() {
  rm -f "$1/swarm-managed"
  dotnet publish src/Swarm.Cli -o "$@" -p:RunAnalyzers=false -nodeReuse:false -nologo -v quiet -clp:NoSummary
}

if [ "${*:2}" = --native ]; then
  scripts/build-native.sh Native "$1/swarm-native"
  publish "$1"
  mv "$1/swarm" "$1/swarm-managed"
  mv "$1/swarm-native" "$1/swarm"
elif [[ -z ${SWARM_PUBLISHED:-} || $# -gt 1 ]]; then
  publish "$@"
else
  [ -x "$SWARM_PUBLISHED/swarm" ] \
    || { echo "publish.sh: there is no swarm in $SWARM_PUBLISHED; unset SWARM_PUBLISHED to build one" >&2; exit 2; }
  mkdir -p "$1"
  [ "$1" -ef "$SWARM_PUBLISHED" ] || cp -R --reflink=auto --remove-destination "$SWARM_PUBLISHED/." "$1"
fi
