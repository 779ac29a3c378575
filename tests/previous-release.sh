#!/usr/bin/env bash
# Builds the previous release from the git history, once, and prints the folder of its command.
set -euo pipefail
cd "$(dirname "$0")/.."
folder=$PWD/artifacts/released-0.5.0

if [ ! -x "$folder/swarm" ]; then
  source=$(mktemp -d)
  trap 'rm -rf "$source"' EXIT
  git archive 6667e01e | tar -x -C "$source"
  dotnet publish "$source/src/Swarm.Cli" -c Release -o "$folder" -p:RunAnalyzers=false -p:PublishReadyToRun=false \
    -nodeReuse:false -nologo -v quiet >&2
fi
echo "$folder"
