#!/usr/bin/env bash
# Unpacks HTCondor from Debian 13 into artifacts/tools/htcondor, for the tests. Debian 12 has no such package, and the
# one of conda-forge has no daemons. Needs root and debootstrap. Nothing is installed on the host.
# Usage: scripts/install-htcondor.sh [DEBIAN_MIRROR]
set -euo pipefail
cd "$(dirname "$0")/.."
tools=$PWD/artifacts/tools/htcondor
[ ! -e "$tools/complete" ] || exit 0

root=$tools/root
rm -rf "$tools"
mkdir -p "$root" "$tools/bin"
debootstrap --download-only --variant=minbase --include=condor trixie "$tools/download" "$@"
for package in "$tools"/download/var/cache/apt/archives/*.deb; do
  dpkg-deb --extract "$package" "$root"
done
rm -rf "$tools/download"

# The programs need the C library of their release, so each one is started through that release's loader.
libraries=$root/usr/lib/$(uname -m)-linux-gnu
loader=$(echo "$libraries"/ld-linux-*.so.?)
for program in sbin/condor_{master,collector,negotiator,schedd,shadow,startd,starter,procd} \
  bin/condor_{submit,q,rm,hold,release,vacate_job,status,version}; do
  wrapper=$tools/bin/${program#*/}
  printf '#!/bin/bash\nexec %q --library-path %q %q "$@"\n' \
    "$loader" "$libraries:$root/usr/lib/condor:$root/usr/lib" "$root/usr/$program" >"$wrapper"
  chmod +x "$wrapper"
done
touch "$tools/complete"
