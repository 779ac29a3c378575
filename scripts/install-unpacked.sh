#!/usr/bin/env bash
# Unpacks Debian packages that the tests need into FOLDER, instead of installing them: lmod conflicts with
# environment-modules, and docker-registry and vsftpd would start servers that listen on every address.
#
#   scripts/install-unpacked.sh FOLDER
set -euo pipefail
[ $# = 1 ] || { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }
mkdir -p "$1"
tools=$(cd "$1" && pwd -P)
[ ! -e "$tools/lmod/init/bash" ] || [ ! -x "$tools/docker-registry" ] || [ ! -x "$tools/vsftpd" ] || exit 0

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
options=(-q -o "APT::Sandbox::User=$(id -un)")
apt-get "${options[@]}" download lmod docker-registry vsftpd
for package in ./*.deb; do dpkg-deb --extract "$package" root; done
install -m 755 root/usr/bin/docker-registry "$tools/docker-registry"
install -m 755 root/usr/sbin/vsftpd "$tools/vsftpd"

# Lmod has its own path in its scripts.
home=$(readlink -f root/usr/share/lmod/[0-9]*)
grep -rlIZ /usr/share/lmod "$home" | xargs -0 sed -i -E "s#/usr/share/lmod/(lmod|[0-9][0-9.]*)#$tools/lmod#g"
rm -rf "$tools/lmod"
cp -RL "$home" "$tools/lmod"
