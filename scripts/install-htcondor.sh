#!/usr/bin/env bash
# Unpacks HTCondor from Debian 13 into artifacts/tools/htcondor, for the tests. Debian 12 has no such package, and the
# one of conda-forge has no daemons. Needs root and debootstrap. Nothing is installed on the host.
# Slurm 24.11 comes with the same download and shares its libraries. Its commands are in artifacts/tools/slurm-24.11.
# Usage: scripts/install-htcondor.sh [DEBIAN_MIRROR]
set -euo pipefail
cd "$(dirname "$0")/.."
tools=$PWD/artifacts/tools/htcondor
slurm=$PWD/artifacts/tools/slurm-24.11
[ ! -e "$tools/complete" ] || [ ! -d "$slurm" ] || exit 0

root=$tools/root
rm -rf "$tools" "$slurm"
mkdir -p "$root" "$tools/bin" "$slurm/bin"
debootstrap --download-only --variant=minbase --include=condor,slurmctld,slurmd,slurmdbd,slurm-client \
  trixie "$tools/download" "$@"
for package in "$tools"/download/var/cache/apt/archives/*.deb; do
  dpkg-deb --extract "$package" "$root"
done
rm -rf "$tools/download"

# The programs need the C library of their release, so each one is started through that release's loader.
libraries=$root/usr/lib/$(uname -m)-linux-gnu
loader=$(echo "$libraries"/ld-linux-*.so.?)

# wrap WRAPPER LIBRARY_PATH LOADER_ARGUMENT...
wrap() {
  printf '#!/bin/bash\nexec %s"$@"\n' "$(printf '%q ' "$loader" --library-path "$libraries:$2" "${@:3}")" >"$1"
  chmod +x "$1"
}

for program in sbin/condor_{master,collector,negotiator,schedd,shadow,startd,starter,procd} \
  bin/condor_{submit,q,rm,hold,release,vacate_job,status,version}; do
  wrap "$tools/bin/${program#*/}" "$root/usr/lib/condor:$root/usr/lib" "$root/usr/$program"
done

# Slurm's daemons start copies of themselves by argv[0].
ln -s "$libraries/slurm-wlm" "$slurm/plugins"
for program in sbin/slurm{ctld-wlm,d-wlm,stepd-wlm,dbd} \
  bin/s{acct,acctmgr,alloc,batch,cancel,control,info,queue,run}; do
  wrapper=$slurm/bin/$(basename "$program" -wlm)
  wrap "$wrapper" "$slurm/plugins" --argv0 "$wrapper" "$root/usr/$program"
done
touch "$tools/complete"
