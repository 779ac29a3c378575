#!/usr/bin/env bash
# Runs a command beside a private C# compiler server, and stops the server afterwards. The end-to-end tests build
# many programs with MSBuild, and starting the compiler takes far longer than compiling one.
#
#   scripts/with-compiler.sh COMMAND...
set -euo pipefail
[ $# -gt 0 ] || { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }

version=$(dotnet --version)
sdks=$(dotnet --list-sdks | sed -n "s/^$version \[\(.*\)\]$/\1/p")
export SharedCompilationId=swarm-tests-$$
dotnet exec "$sdks/$version/Roslyn/bincore/VBCSCompiler.dll" "-pipename:$SharedCompilationId" -timeout:3600 \
  >/dev/null 2>&1 </dev/null &
server=$!
trap 'kill "$server" 2>/dev/null; rm -f "/tmp/$SharedCompilationId"' EXIT
trap 'exit 130' INT TERM
"$@"
