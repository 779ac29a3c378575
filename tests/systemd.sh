#!/usr/bin/env bash
# Runs systemd-checks.sh under real systemd, which is PID 1 of a temporary container. It needs root.
#
#   tests/systemd.sh [UNIT]
#
# UNIT is docs/swarm-agent.service by default, and SWARM_PUBLISHED the build to test (default: artifacts/swarm).
# Debian packages that the host lacks are fetched for the container alone. With nats-server 2.9, TMPDIR must be on ext4.
#
# The container has the host's /usr, and no network but its loopback. Container engines cover parts of /proc, which is
# just what the unit must not do, so this one leaves /proc whole and protects the host with a user namespace.
set -euo pipefail
repository=$(realpath "$(dirname "$0")/..")
unit=${1:-$repository/docs/swarm-agent.service}
published=${SWARM_PUBLISHED:-$repository/artifacts/swarm}
first_id=1879000000

die() { echo "systemd.sh: $*" >&2; exit 2; }
[ "$(id -u)" = 0 ] || die "run it as root"
[ -x "$published/swarm" ] || die "$published has no build; publish one there, or set SWARM_PUBLISHED"
cgroups=$(findmnt --first-only -n -t cgroup2 -o TARGET) || die "the host has no cgroup2 mount"

# The mounts below belong to this script alone.
[ -n "${SYSTEMD_TEST_UNSHARED:-}" ] || SYSTEMD_TEST_UNSHARED=1 exec unshare --mount bash "$0" "$@"

umask 022
work=$(mktemp -d)
root=$work/root
cgroup=$cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)/swarm-systemd-$$
holder='' container='' init=''

clean_up() {
  set +e
  { kill -KILL "${init:-$container}" "$holder"; wait; } 2>/dev/null
  [ ! -d "$cgroup" ] || find "$cgroup" -depth -type d -delete
  umount --quiet "$root/usr"
  rm -rf --one-file-system "$work"
}
trap clean_up EXIT

await() {
  local deadline=$((SECONDS + 90))
  while ((SECONDS < deadline)); do
    if "$@" >/dev/null; then return; fi
    sleep 0.1
  done
  cat "$work/boot.log" >&2
  die "timed out: $*"
}

make_root() {
  local name missing
  mkdir -p "$root"/{dev,etc/systemd/system,proc,root,run,sys,tmp,var/{lib,tmp}}
  mkdir -p "$root"/usr/{bin,sbin,lib,lib64,local/{bin,lib}}
  for name in bin sbin lib lib64; do ln -s usr/$name "$root/$name"; done
  chmod 1777 "$root/tmp" "$root/var/tmp"
  chmod 700 "$root/root"

  missing=$(apt-get install -s --no-upgrade --no-install-recommends systemd libpam-systemd dbus bubblewrap nats-server \
    needrestart | awk '$1 == "Inst" { print $2 }')
  for name in $missing; do
    (cd "$work" && apt-get -qq -o APT::Sandbox::User=root download "$name")
    dpkg-deb --fsys-tarfile "$work/$name"_*.deb | tar -x --keep-directory-symlink -C "$root"
  done

  [ ! -d /etc/needrestart ] || cp -a /etc/needrestart "$root/etc"
  cp -a /etc/{alternatives,ld.so.cache,login.defs,os-release,pam.d,security} "$root/etc"
  cp /usr/share/base-passwd/passwd.master "$root/etc/passwd"
  cp /usr/share/base-passwd/group.master "$root/etc/group"
  echo "127.0.0.1 localhost $HOSTNAME" >"$root/etc/hosts"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"

  cp -RL "$published" "$root/usr/local/lib/swarm"
  ln -s ../lib/swarm/swarm "$root/usr/local/bin/swarm"
  if [ ! -d /usr/share/dotnet ] && command -v dotnet >/dev/null; then
    mkdir -p "$root/usr/share/dotnet"
    cp -RL "$(dirname "$(realpath "$(command -v dotnet)")")"/{host,shared} "$root/usr/share/dotnet"
  fi
  printf '%s\n' '#!/bin/sh' 'grep -E "^(Uid|NoNewPrivs)" /proc/self/status >/run/nvidia' \
    >"$root/usr/local/bin/nvidia-modprobe"
  chmod 755 "$root/usr/local/bin/nvidia-modprobe"
  cp "$unit" "$root/root/swarm-agent.service"
  cp "$repository/tests/systemd-checks.sh" "$root/root"
  chown -R $first_id:$first_id "$work"
  mount -t overlay -o "ro,lowerdir=$root/usr:/usr" usr "$root/usr"
}

# Runs as PID 1 of the new namespaces.
boot() {
  mount --rbind "$1" "$1"
  cd "$1"
  mount -t proc proc proc
  mount -t sysfs -o ro sys sys
  mount -t cgroup2 cgroup sys/fs/cgroup
  mount -t tmpfs -o mode=755 dev dev
  for device in dev/{full,null,random,tty,urandom,zero}; do
    touch "$device"
    mount --bind "/$device" "$device"
  done
  ln -s /proc/self/fd dev/fd
  mkdir host
  pivot_root . host
  umount --lazy /host
  mount --make-rshared /
  exec env -i container=other /lib/systemd/systemd --unit=basic.target
}

make_root
mkdir "$cgroup"
chown -R $first_id:$first_id "$cgroup"

unshare --user sleep infinity &
holder=$!
await test ! /proc/$holder/ns/user -ef /proc/self/ns/user
for map in uid_map gid_map; do echo "0 $first_id 65536" >/proc/$holder/$map; done
(
  echo $BASHPID >"$cgroup/cgroup.procs"
  exec nsenter --user --target $holder setsid unshare --mount --pid --net --uts --ipc --cgroup --kill-child \
    bash -ec "$(declare -f boot); boot ${root@Q}"
) >"$work/boot.log" 2>&1 &
container=$!
await pgrep --exact --parent $container systemd
init=$(pgrep --parent $container)
await test -S "/proc/$init/root/run/systemd/private"

timeout --foreground 600 nsenter --all --target "$init" \
  env -i --chdir=/root HOME=/root LANG=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin \
  ./systemd-checks.sh --inside </dev/null
