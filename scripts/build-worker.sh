#!/usr/bin/env bash
# Compiles the worker to machine code, as FOLDER/swarm-worker. 'swarm worker start' runs it if it is beside 'swarm'.
#
#   scripts/build-worker.sh FOLDER
#
# scripts/build-native.sh --help lists what it needs, and the exit codes.
set -euo pipefail
[[ $# = 1 && $1 != -* ]] || { sed -n '2,6s/^# \{0,1\}//p' "$0" >&2; exit 2; }
exec "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build-native.sh" Worker "$1/swarm-worker"
