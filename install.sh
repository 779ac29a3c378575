#!/usr/bin/env bash
# Builds Swarm from this clone and installs the command `swarm`. Run it again to upgrade.
#
#   ./install.sh [--prefix DIR]               installs DIR/bin/swarm and DIR/lib/swarm; DIR is ~/.local by default
#   ./install.sh [--prefix DIR] --uninstall   removes both; state and results stay
#
# It needs the .NET SDK 11. With root it installs missing Debian packages; nats-server needs no root.
# Without gcc or clang, or with NATIVE_AGENT=false, the build is shorter, and agents and commands start more slowly.
# Exit codes: 0 done · 1 the build or the installation failed · 2 bad usage, or the SDK is missing.
set -euo pipefail
source=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

die() { local code=$1; shift; printf 'install.sh: %s\n' "$*" >&2; exit "$code"; }

prefix=${HOME:+$HOME/.local}
uninstall=no
while [ $# -gt 0 ]; do
  case $1 in
    --prefix)
      [[ $# -ge 2 && $2 != --* ]] || die 2 "--prefix needs a folder"
      prefix=$2; shift ;;
    --prefix=*) prefix=${1#*=} ;;
    --uninstall) uninstall=yes ;;
    -h | --help) sed -n '2,9s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; exit 0 ;;
    *) die 2 "unknown argument '$1'; see ./install.sh --help" ;;
  esac
  shift
done
[ -n "$prefix" ] || die 2 "--prefix needs a folder"
# The shell does not expand a tilde after '='.
[[ $prefix != \~ && $prefix != \~/* ]] || prefix=$HOME${prefix:1}
prefix=$(realpath -ms -- "$prefix")
lib=$prefix/lib/swarm
command=$prefix/bin/swarm
marker=$lib/.installed-by-install-sh
launcher_note="# Written by Swarm's install.sh."   # marks the command of an older installation

# Nothing that this script did not create is replaced or removed.
if [ -e "$command" ] || [ -L "$command" ]; then
  [ "$(readlink "$command")" = "$lib/current/swarm" ] || grep -qsxF "$launcher_note" "$command" \
    || die 1 "$command exists and was not installed by this script; remove it, or choose another --prefix"
fi
[ ! -e "$lib" ] || [ -e "$marker" ] || [ -z "$(ls -A "$lib")" ] \
  || die 1 "$lib exists and was not installed by this script; remove it, or choose another --prefix"

# running_from FOLDER: the processes that this user can see, and that run a program from there.
running_from() {
  local folder link program
  folder=$(readlink -f "$1")
  while IFS=' ' read -r -d '' link program; do
    [[ $program != "$folder"/* ]] || echo "${link#/proc/}"
  done < <(find /proc/[0-9]*/exe -maxdepth 0 -printf '%h %l\0' 2>/dev/null)
}

# in_use FOLDER: whether there is such a process. Resident compilers do not count, and are ended if nothing else runs.
in_use() {
  local pid compilers=()
  for pid in $(running_from "$1"); do
    grep -qszx compile-campaign "/proc/$pid/cmdline" || return 0
    compilers+=("$pid")
  done
  [ ${#compilers[@]} = 0 ] || kill -KILL "${compilers[@]}" 2>/dev/null
  return 1
}

if [ "$uninstall" = yes ]; then
  [ -e "$marker" ] || die 1 "Swarm is not installed in $prefix; name the folder with --prefix"
  ! in_use "$lib" || die 1 "Swarm is running from $lib; stop it first ('swarm agent stop NAME', or --local)"
  rm -rf "$command" "$lib"
  echo "Removed $command and $lib. State and results stay in ${XDG_STATE_HOME:-~/.local/state}/swarm."
  exit 0
fi

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
cd "$source"
dotnet --version >/dev/null 2>&1 || die 2 "the .NET SDK 11 is missing; install it and put 'dotnet' on PATH"
{ mkdir -p "$prefix/bin" "$lib" && [ -w "$prefix/bin" ] && touch "$marker"; } 2>/dev/null \
  || die 1 "$prefix cannot be written; choose another --prefix"
exec 9<"$marker"
flock -n 9 || die 1 "another installation into $prefix is running"

# Swarm works without these packages, so the installation goes on. Its last lines name what is still missing.
if command -v apt-get >/dev/null && [ -n "$(scripts/install.sh --list run)" ]; then
  if [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null; then scripts/install.sh run 9<&- || true; fi
fi

# Each installation has a folder of its own: a running agent goes on loading files from the one that it started in.
build=$(mktemp -d "$lib/build-$(date -u +%Y%m%d-%H%M%S)-XXXX")
log=$(mktemp)
trap '[ "$(readlink "$lib/current")" = "${build##*/}" ] || rm -rf "$build"; rm -f "$log"' EXIT
echo "Building Swarm; this takes several minutes." >&2
# MSBuild gives ',' and ';' in a path a meaning, so it publishes below the clone.
published=artifacts/install
rm -rf "$published"
scripts/publish.sh "$published" --native >"$log" 2>&1 9<&- || case $? in
  3) echo "Installing without the native program, so agents and commands start more slowly." >&2 ;;
  *) tail -n 20 "$log" >&2; die 1 "the build failed; an earlier installation is unchanged" ;;
esac
sed -En 's/^(publish|build-native)\.sh:/install.sh:/p' "$log" >&2
cp -R "$published/." LICENSE "$build"

# nats_version PROGRAM: its version, or 0 if it does not run on this host.
nats_version() { "$1" --version 2>/dev/null | sed -n 's/.*: v//p' | grep . || echo 0; }
older() { ! printf '%s\n%s\n' "$2" "$1" | sort -CV; }

# Agents run the newer of the host's server and this one. It never gets older, because it might not open their stores.
if scripts/install-nats.sh artifacts/tools/nats-2.15 >"$log" 9<&-; then
  cp artifacts/tools/nats-2.15/nats-server* "$build"
else
  echo "No nats-server was fetched, so agents use the one that they have, if any." >&2
fi
if older "$(nats_version "$build/nats-server")" "$(nats_version "$lib/current/nats-server")"; then
  cp "$lib/current/nats-server" "$build"
fi
chmod -R u=rwX,go=rX "$build"

version=$("$build/swarm" --version) || die 1 "the new command does not start; see above"
ln -sfn "$lib/current/swarm" "$command.new"

previous=$(readlink "$lib/current" || true)
ln -sfn "${build##*/}" "$lib/current.new"
mv -T "$lib/current.new" "$lib/current"
mv -T "$command.new" "$command"

# The previous build stays for agents that this user cannot see, such as those on hosts that share the folder.
for old in "$lib"/build-*; do
  [ "$old" = "$build" ] || [ "${old##*/}" = "$previous" ] || in_use "$old" || rm -rf "$old"
done

echo "Installed swarm $version as $command."
[ -z "$previous" ] || echo "Running agents keep their version until they are restarted."
missing=$(scripts/install.sh --list run | paste -sd ' ')
if [ -n "$missing" ] && command -v apt-get >/dev/null; then
  echo "Agents, and --local, also need: sudo $(printf %q "$source/scripts/apt-install.sh") $missing"
elif [ -n "$missing" ]; then
  echo "This host lacks $missing; 'swarm agent doctor' says what needs them."
fi
found=$(command -v swarm || true)
if [ ! "$found" -ef "$command" ]; then
  [ -z "$found" ] || echo "Another swarm comes first on PATH: $found"
  echo "Add this line to your shell's profile, and run it now:"
  # shellcheck disable=SC2016 # The user's shell expands it.
  printf '  export PATH=%q:"$PATH"\n' "$prefix/bin"
fi
echo "Try it:  swarm campaign new first && swarm campaign run first/campaign.cs --local"
