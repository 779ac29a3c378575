#!/usr/bin/env bash
# Makes a tarball of Swarm with its own .NET runtime, C# compiler and nats-server, and prints its path.
#
#   scripts/pack-tarball.sh [--runtime RID] [--without-nats] [FOLDER]
#
# RID is linux-x64 or linux-arm64; by default that of this machine. FOLDER is artifacts/package by default.
# The programs are native if RID is this machine's, and scripts/build-native.sh has what it needs.
# nats-server is the static release (NATS_ARCHIVE names a copy), or else Debian's, which needs glibc 2.34.
# Exit codes: 0 done · 1 the build or the download failed · 2 bad usage, or the SDK is missing.
set -euo pipefail
root=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")

die() { local code=$1; shift; printf 'pack-tarball.sh: %s\n' "$*" >&2; exit "$code"; }

native=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
runtime=$native
folder=
nats=yes
while [ $# -gt 0 ]; do
  case $1 in
    --runtime) runtime=${2:-}; shift $(($# > 1)) ;;
    --without-nats) nats=no ;;
    -h | --help) sed -n '2,9s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"; exit 0 ;;
    -*) die 2 "unknown option '$1'; see --help" ;;
    *) [ -z "$folder" ] || die 2 "name one folder, not '$folder' and '$1'"; folder=$1 ;;
  esac
  shift
done
[[ $runtime == linux-x64 || $runtime == linux-arm64 ]] || die 2 "--runtime is linux-x64 or linux-arm64, not '$runtime'"
folder=$(realpath -m -- "${folder:-$root/artifacts/package}")

export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
cd "$root"
dotnet --version >/dev/null 2>&1 || die 2 "the .NET SDK 11 is missing; install it and put 'dotnet' on PATH"
mkdir -p "$folder" artifacts || die 1 "$folder cannot be created; name another folder"

name=swarm-$(dotnet msbuild src/Swarm.Cli -getProperty:Version)-$runtime
stage=$(mktemp -d artifacts/tarball-XXXXXX)
trap 'rm -rf "$stage" "$folder/$name.tar.gz.new"' EXIT
lib=$stage/$name/lib/swarm

add_nats() {
  local cached=artifacts/tools/nats-2.15/nats-server
  export NATS_MACHINE=x86_64
  [ "$runtime" = linux-x64 ] || NATS_MACHINE=aarch64
  if scripts/install-nats.sh --static "$lib"; then return 0; fi
  if [[ $NATS_MACHINE = "$(uname -m)" && -x $cached && -f $cached.LICENSE ]]; then
    cp $cached $cached.LICENSE "$lib" || return
  else
    scripts/install-nats.sh "$lib" || return
  fi
  echo "pack-tarball.sh: packing Debian's nats-server instead; a host with a glibc before 2.34 needs its own" >&2
}

if [ $nats = yes ]; then
  add_nats >/dev/null || die 1 "there is no nats-server to pack; see above, or use --without-nats"
  [ -f "$lib/nats-server.LICENSE" ] || die 1 "the archive of nats-server has no LICENSE; use the NATS project's release"
fi

target=(--portable)
[ "$runtime" = "$native" ] || target=(-r "$runtime")
scripts/publish.sh "$lib" "${target[@]}" >&2 || [ $? = 3 ] || die 1 "the build failed"
[ -e "$lib/swarm-managed" ] \
  || echo "pack-tarball.sh: there is no native agent in it, so agents and commands start more slowly" >&2

if [ "$runtime" != "$native" ] || ! scripts/build-worker.sh "$lib"; then
  echo "pack-tarball.sh: there is no native worker in it, so each worker needs more memory" >&2
fi

mkdir -p "$stage/$name/bin" "$stage/$name/share/swarm"
ln -s ../lib/swarm/swarm "$stage/$name/bin/swarm"
cp -R LICENSE agents docs/swarm-agent.service scripts/install-nats.sh "$stage/$name/share/swarm"
tar -C "$stage" --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX -czf "$folder/$name.tar.gz.new" "$name"
mv "$folder/$name.tar.gz.new" "$folder/$name.tar.gz"
echo "$folder/$name.tar.gz"
