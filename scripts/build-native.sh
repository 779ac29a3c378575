#!/usr/bin/env bash
# Compiles a project to machine code, as FILE.
#
#   scripts/build-native.sh Worker|Native FILE
#
# It needs gcc or clang, and a sysroot of glibc 2.28, which micromamba fetches or WORKER_SYSROOT names. With
# WORKER_SYSROOT=/ the program may run only where glibc is as new as here.
# Exit codes: 0 done · 1 the build failed · 2 bad usage, or there is no C compiler or sysroot.
set -euo pipefail

die() { local code=$1; shift; printf 'build-native.sh: %s\n' "$*" >&2; exit "$code"; }

[[ $# = 2 && ($1 = Worker || $1 = Native) ]] || { sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; }
name=${1,,}
file=$(realpath -m -- "$2")
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
command -v clang >/dev/null || command -v gcc >/dev/null || die 2 "there is no C compiler to link it; install gcc"

sysroot=${WORKER_SYSROOT:-$(find -L artifacts/tools -maxdepth 3 -name sysroot -print -quit 2>/dev/null || true)}
if [ -z "$sysroot" ] && command -v micromamba >/dev/null; then
  prefix=$PWD/artifacts/tools/old-glibc
  micromamba create -qy -p "$prefix" -c conda-forge --override-channels \
    "sysroot_linux-$(uname -m | sed s/x86_//)=2.28" >&2 || rm -rf "$prefix"
  sysroot=$prefix/$(uname -m)-conda-linux-gnu/sysroot
fi
[ -d "$sysroot" ] || die 2 "there is no sysroot of glibc 2.28; install micromamba, or set WORKER_SYSROOT"
sysroot=$(realpath -- "$sysroot")

mkdir -p artifacts "${file%/*}/"
dotnet publish "src/Swarm.$1" -c Release -o "artifacts/$name" -p:NativeProgram=true -p:NativeSysroot="$sysroot" \
  -p:RunAnalyzers=false -nodeReuse:false -v quiet >"artifacts/$name.log" 2>&1 \
  || { tail -n 20 "artifacts/$name.log" >&2; die 1 "the build failed"; }
install -m 755 "artifacts/$name/swarm-$name" "$file"
