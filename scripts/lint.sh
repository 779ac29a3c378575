#!/usr/bin/env bash
# Runs the linters that the build does not: dotnet format, shellcheck, ruff and mypy, and a strict build of the manual.
# --quick leaves out dotnet format, which takes longer than the others together, and --format runs only that.
# A missing linter is skipped, unless SWARM_REQUIRE_TOOLS=1 and scripts/install.sh could have installed it.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
PATH=$PATH:$PWD/artifacts/tools/conda-forge/bin

# Scripts from before these checks are exempt.
exempt='^\./(bench\.sh|demo\.sh|scripts/(install\.sh|pack-sdk\.sh|sum-trx\.sh|workflows\.py)|tests/kernel\.sh'
exempt+='|campaigns/image-sequence/(animate|frame)\.sh|campaigns/variant-calling/(by-hand|index|split)\.sh'
exempt+='|test\.sh|src/Swarm\.Plugins/Python/driver\.py)$'
scripts() { find . \( -name artifacts -o -name '.?*' -o -name node_modules \) -prune -o -name "$1" -print | grep -Ev "$exempt"; }

status=0
lint() {
  if command -v "$1" >/dev/null; then
    "$@" || { echo "lint.sh: failed: $1 $2"; status=1; }
  elif [ "${SWARM_REQUIRE_TOOLS:-}" = 1 ] && { [ "$1" = shellcheck ] || command -v micromamba >/dev/null; }; then
    echo "lint.sh: $1 is missing; run scripts/install.sh test"; status=1
  else
    echo "lint.sh: $1 is not installed, skipped"
  fi
}

if [ "${1:-}" != --format ]; then
  mapfile -t shell < <(scripts '*.sh')
  mapfile -t python < <(scripts '*.py')
  lint shellcheck "${shell[@]}"
  lint ruff check --no-cache --line-length 120 "${python[@]}"
  lint mypy --strict --ignore-missing-imports --cache-dir artifacts/mypy "${python[@]}"
  lint mkdocs build --strict --quiet
fi

# The build has already run the analyzers and the code style rules, with warnings as errors, and an architecture test
# checks the order of imports. That leaves whitespace, for which no project has to be loaded.
[ "${1:-}" = --quick ] || lint dotnet format whitespace --folder --exclude artifacts --verify-no-changes
exit $status
