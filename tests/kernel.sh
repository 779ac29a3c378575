#!/usr/bin/env bash
# Runs the tests of memory groups (CgroupTests) as root on Debian's own kernel, which has groups of version 2, in an
# emulated machine that sees this one's files and changes none. For hosts whose own groups are others.
#
#   dotnet build tests/Swarm.IntegrationTests && tests/kernel.sh
#
# The kernel and qemu (45 MB) are fetched once as Debian packages into artifacts/kernel, and installed nowhere. It needs
# root, for the files' server. KERNEL_ACCEL=kvm is faster where /dev/kvm works; KERNEL_SECONDS is the limit, 600.
set -euo pipefail
cd "$(dirname "$0")/.."
home=$PWD/artifacts/kernel root=$PWD/artifacts/kernel/root
dll=$PWD/artifacts/bin/Swarm.IntegrationTests/debug/Swarm.IntegrationTests.dll
[ -f "$dll" ] || { echo "kernel.sh: build tests/Swarm.IntegrationTests first" >&2; exit 2; }

if [ ! -e "$home/ready" ]; then
  rm -rf "$home"; mkdir -p "$home/debs" "$root"
  words=$(apt-get install -s --no-install-recommends qemu-system-x86 busybox-static linux-image-cloud-amd64 \
    | awk '$1 == "Inst" { print $2 }')
  # shellcheck disable=SC2086
  (cd "$home/debs" && apt-get download $words) >"$home/log" 2>&1 || { tail "$home/log" >&2; exit 1; }
  for package in "$home"/debs/*.deb; do dpkg -x "$package" "$root"; done
  rm -r "$home/debs"; touch "$home/ready"
fi
PATH=$PATH:$root/bin:$root/usr/bin
export LD_LIBRARY_PATH=$root/usr/lib/x86_64-linux-gnu:$root/lib/x86_64-linux-gnu

# What the machine begins with: a shell, and the modules by which it sees our files.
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
$b mount -t tmpfs tmp /new/tmp
$b ifconfig lo 127.0.0.1 up
$b cp /run.sh /new/run
$b chroot /new /bin/sh /run/run.sh
$b poweroff -f
INIT

# The tests have a group of their own, as an agent in a unit with Delegate=yes, and a child is in there already.
cat >"$work/first/run.sh" <<RUN
export PATH=$PATH HOME=/tmp LANG=C.UTF-8
echo +memory > /sys/fs/cgroup/cgroup.subtree_control
mkdir /sys/fs/cgroup/unit
sh -c 'echo \$\$ > /sys/fs/cgroup/unit/cgroup.procs; sleep 1000 & exec dotnet "$dll"'
echo "kernel.sh: ended with \$?"
RUN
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
  </dev/null | tee "$home/console.log"
grep -q "^kernel.sh: ended with 0" "$home/console.log"
