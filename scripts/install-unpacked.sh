#!/usr/bin/env bash
# Unpacks Debian packages that the tests need into FOLDER, instead of installing them: lmod conflicts with
# environment-modules, and docker-registry and vsftpd would start servers that listen on every address.
#
#   scripts/install-unpacked.sh FOLDER lmod|docker-registry|vsftpd...
set -euo pipefail
[ $# -gt 1 ] || { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }
mkdir -p "$1"
tools=$(cd "$1" && pwd -P)

work=$(mktemp -d "$tools/unpacking-XXXXXX")
trap 'rm -rf "$work"' EXIT
cd "$work"
for package in "${@:2}"; do
  [ ! -e "$tools/$package" ] || continue
  apt-get -q -o "APT::Sandbox::User=$(id -un)" download "$package"
  dpkg-deb --extract "$package"_*.deb root
  if [ "$package" = lmod ]; then
    # Lmod has its own path in its scripts.
    home=$(readlink -f root/usr/share/lmod/[0-9]*)
    grep -rlIZ /usr/share/lmod "$home" | xargs -0 sed -i -E "s#/usr/share/lmod/(lmod|[0-9][0-9.]*)#$tools/lmod#g"
    cp -RL "$home" lmod
  else
    install -m 755 root/usr/*bin/"$package" .
  fi
  mv "$package" "$tools"
done
