#!/usr/bin/env bash
# Rewrites PublicAPI.Unshipped.txt of the given libraries, or of all, so that it lists the public members added since the
# last release. PublicAPI.Shipped.txt is never changed: a member that is missing from it still fails the build.
#
#   scripts/update-public-api.sh [PROJECT_FOLDER...]
set -euo pipefail
cd "$(dirname "$0")/.."

folders=("$@")
if [ ${#folders[@]} -eq 0 ]; then
  for shipped in src/*/PublicAPI.Shipped.txt compat/*/PublicAPI.Shipped.txt; do folders+=("$(dirname "$shipped")"); done
fi

log=$(mktemp)
trap 'rm -f "$log"' EXIT
for folder in "${folders[@]}"; do
  folder=$(cd "$folder" && pwd)
  list=$folder/PublicAPI.Unshipped.txt
  before=$(cat "$list")
  echo '#nullable enable' >"$list"
  if ! dotnet build "$folder" -c Release -p:TreatWarningsAsErrors=false -nologo -v quiet -clp:NoSummary >"$log" 2>&1; then
    printf '%s\n' "$before" >"$list"
    cat "$log" >&2
    exit 1
  fi
  { grep -F "[$folder/" "$log" || true; } \
    | sed -n "s/.* RS0016: Symbol '\(.*\)' is not part of the declared public API.*/\1/p" | LC_ALL=C sort -u >>"$list"
  echo "${list#"$PWD/"}: $(($(wc -l <"$list") - 1)) members"
done
