#!/usr/bin/env bash
# Runs the tests of memory cgroups (CgroupTests) as root in the emulated machine of machine.sh, which has cgroups v2.
# It is for hosts that have cgroups v1.
#
#   dotnet build tests/Swarm.IntegrationTests && tests/kernel.sh
set -euo pipefail
cd "$(dirname "$0")/.."
dll=$PWD/artifacts/bin/Swarm.IntegrationTests/debug/Swarm.IntegrationTests.dll
[ -f "$dll" ] || { echo "kernel.sh: build tests/Swarm.IntegrationTests first" >&2; exit 2; }
[ "${1:-}" = --inside ] || exec tests/machine.sh tests/kernel.sh --inside

mount -t tmpfs tmp /tmp

# The tests have a cgroup of their own, as an agent in a unit with Delegate=yes, and a child is in there already.
echo +memory >/sys/fs/cgroup/cgroup.subtree_control
mkdir /sys/fs/cgroup/unit
echo $$ >/sys/fs/cgroup/unit/cgroup.procs
sleep 1000 &
exec dotnet "$dll" -class Swarm.IntegrationTests.Execution.CgroupTests -failSkips
