#!/usr/bin/env bash
# Runs a command as root on Debian's own kernel, in an emulated machine that sees this host's files and changes none.
# The machine has cgroups v2, and no network but its loopback. The script fails if the command does.
#
#   tests/machine.sh COMMAND [ARGUMENT...]
#
# The command starts in the repository's root, with PATH and the SWARM_* variables.
# The kernel, qemu and the NFS tools are fetched once as Debian packages into artifacts/kernel, and installed nowhere.
# The file server needs root. KERNEL_ACCEL=kvm is faster where /dev/kvm works; KERNEL_SECONDS is the time limit, 600.
set -euo pipefail
cd "$(dirname "$0")/.."
[ $# -gt 0 ] || { echo "usage: tests/machine.sh COMMAND [ARGUMENT...]" >&2; exit 2; }
[ "$(id -u)" = 0 ] || { echo "machine.sh: run it as root" >&2; exit 2; }
home=$PWD/artifacts/kernel root=$PWD/artifacts/kernel/root

wanted=(qemu-system-x86 busybox-static linux-image-cloud-amd64 nfs-kernel-server)
if [ "$(cat "$home/ready" 2>/dev/null)" != "${wanted[*]}" ]; then
  rm -rf "$home"; mkdir -p "$home/debs" "$root"
  mapfile -t packages < <(apt-get install -s --no-install-recommends "${wanted[@]}" | awk '$1 == "Inst" { print $2 }')
  (cd "$home/debs" && apt-get download "${packages[@]}") >"$home/log" 2>&1 || { tail "$home/log" >&2; exit 1; }
  for package in "$home"/debs/*.deb; do dpkg -x "$package" "$root"; done
  "$root/bin/busybox" depmod -b "$root" "$(basename "$root"/lib/modules/*)"
  rm -r "$home/debs"; echo "${wanted[*]}" >"$home/ready"
fi
PATH=$PATH:$root/bin:$root/usr/bin:$root/sbin:$root/usr/sbin
export LD_LIBRARY_PATH=$root/usr/lib/x86_64-linux-gnu:$root/lib/x86_64-linux-gnu

# The initial RAM disk has a shell, and the modules that mount the host's files.
work=$(mktemp -d)
trap 'kill "${files:-}" 2>/dev/null || true; rm -rf "$work"' EXIT
version=$(basename "$root"/lib/modules/*)
modules=lib/modules/$version/kernel
mkdir -p "$work"/first/{bin,dev,proc,host,up,new,"$modules"/{drivers,fs}}
cp "$root/bin/busybox" "$work/first/bin"
cp -r "$root/$modules/drivers/virtio" "$work/first/$modules/drivers"
cp -r "$root/$modules"/fs/{fuse,overlayfs} "$work/first/$modules/fs"
busybox depmod -b "$work/first" "$version"
cat >"$work/first/init" <<'INIT'
#!/bin/busybox sh
b=/bin/busybox
$b mount -t proc proc /proc
$b mount -t devtmpfs dev /dev
for module in virtio_pci virtiofs overlay; do $b modprobe $module; done
$b mount -t virtiofs -o ro host /host
$b mount -t tmpfs up /up
$b mkdir /up/changes /up/work
$b mount -t overlay -o lowerdir=/host,upperdir=/up/changes,workdir=/up/work over /new
$b mount --move /dev /new/dev
$b mount --move /proc /new/proc
$b mount -t sysfs sys /new/sys
$b mount -t cgroup2 -o nsdelegate groups /new/sys/fs/cgroup
$b mount -t tmpfs run /new/run
$b mkdir -p /new/dev/shm /new/lib/modules
$b ln -s /proc/self/fd /new/dev/fd
$b mount -t tmpfs shm /new/dev/shm
$b ifconfig lo 127.0.0.1 up
$b cp /run.sh /new/run
# After a chroot, the kernel would refuse user namespaces.
exec $b switch_root /new /bin/bash /run/run.sh
INIT

{
  for name in PATH "${!SWARM_@}"; do echo "export $name=${!name@Q}"; done
  cat <<RUN
export HOME=/tmp LANG=C.UTF-8
mount --bind ${root@Q}/lib/modules /lib/modules
ln -s ${root@Q}/bin/busybox /run/modprobe
echo /run/modprobe >/proc/sys/kernel/modprobe
cd ${PWD@Q} && ${*@Q}
printf '\nmachine.sh: ended with %s\n' \$?
busybox poweroff -n -f
RUN
} >"$work/first/run.sh"
chmod +x "$work/first/init"
(cd "$work/first" && find . | busybox cpio -o -H newc 2>/dev/null | gzip -1 >../first.gz)

"$root/usr/lib/qemu/virtiofsd" --socket-path="$work/files" -o source=/ -o cache=always -o sandbox=chroot \
  >"$home/files.log" 2>&1 &
files=$!
for _ in $(seq 100); do [ -S "$work/files" ] || sleep 0.05; done
accel=${KERNEL_ACCEL:-tcg,thread=multi}
timeout "${KERNEL_SECONDS:-600}" qemu-system-x86_64 -L "$root/usr/share/qemu" -L "$root/usr/share/seabios" \
  -accel "$accel" -cpu max -M q35 -m 3G -smp 2 -nodefaults -no-user-config -display none -no-reboot -serial stdio \
  -kernel "$root"/boot/vmlinuz-* -initrd "$work/first.gz" -append "console=ttyS0 no_timer_check quiet panic=-1" \
  -object memory-backend-memfd,id=memory,size=3G,share=on -numa node,memdev=memory \
  -chardev socket,id=files,path="$work/files" -device vhost-user-fs-pci,chardev=files,tag=host \
  </dev/null | tee "$home/console.log" "$work/console.log"
grep -q "^machine.sh: ended with 0" "$work/console.log"
