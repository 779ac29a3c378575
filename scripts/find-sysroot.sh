#!/usr/bin/env bash
# Prints the folder of the glibc 2.28 that native programs are linked against, and fetches it with micromamba if
# necessary. WORKER_SYSROOT names another. With WORKER_SYSROOT=/ a program may run only where glibc is as new as here.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."

sysroot=${WORKER_SYSROOT:-$(find -L artifacts/tools -maxdepth 3 -name sysroot -print -quit 2>/dev/null || true)}
if [ -z "$sysroot" ] && command -v micromamba >/dev/null; then
  prefix=$PWD/artifacts/tools/old-glibc
  micromamba create -qy -p "$prefix" -c conda-forge --override-channels \
    "sysroot_linux-$(uname -m | sed s/x86_//)=2.28" >&2 || rm -rf "$prefix"
  sysroot=$prefix/$(uname -m)-conda-linux-gnu/sysroot
fi
[ -d "$sysroot" ] && realpath -- "$sysroot"
