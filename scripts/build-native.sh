#!/usr/bin/env bash
# Compiles a project to machine code, as FILE.
#
#   scripts/build-native.sh Worker|Native FILE [OPTION of dotnet publish]...
#
# It needs gcc or clang, and a sysroot of glibc 2.28, which micromamba fetches or WORKER_SYSROOT names. With
# WORKER_SYSROOT=/ the program may run only where glibc is as new as here.
# Exit codes: 0 done · 1 the build failed · 2 bad usage, or there is no linker or sysroot.
set -euo pipefail

die() { local code=$1; shift; printf 'build-native.sh: %s\n' "$*" >&2; exit "$code"; }

[[ $# -ge 2 && ($1 = Worker || $1 = Native) ]] || { sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; }
name=${1,,}
file=$(realpath -m -- "$2")
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
mkdir -p artifacts "${file%/*}/"
log=$PWD/artifacts/$name.log

linker=$(command -v clang || command -v gcc) || die 2 "there is no linker; install gcc"
sysroot=$(scripts/find-sysroot.sh) \
  || die 2 "there is no sysroot of glibc 2.28; install micromamba, or set WORKER_SYSROOT"
# Otherwise this would fail only after minutes of compiling.
"$linker" --sysroot="$sysroot" -B"$sysroot/usr/lib64" -L"$sysroot/usr/lib64" -o "artifacts/$name.probe" \
  -x c - <<<'int main(void) { return 0; }' >"$log" 2>&1 \
  || die 2 "$linker cannot link a program (see $log); install libc6-dev or glibc-devel"

# MSBuild would keep a program that was linked against another sysroot.
rm -f "artifacts/$name.probe" "artifacts/bin/Swarm.$1"/release*/native/"swarm-$name"
dotnet publish "src/Swarm.$1" -c Release -o "artifacts/$name" -p:NativeProgram=true -p:NativeSysroot="$sysroot" \
  -p:RunAnalyzers=false -nodeReuse:false -v quiet "${@:3}" >"$log" 2>&1 \
  || { tail -n 20 "$log" >&2; die 1 "the native build failed; see $log"; }
install -m 755 "artifacts/$name/swarm-$name" "$file"
