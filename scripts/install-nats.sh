#!/usr/bin/env bash
# Puts a nats-server and its licence into FOLDER, after checking that it runs on this host. It needs no root.
#
#   install-nats.sh FOLDER            Debian 13's (glibc 2.34), from the host's mirror; apt checks the signature
#   install-nats.sh --static FOLDER   the NATS project's static release, for any Linux; its SHA-256 is checked
#
# For --static, NATS_ARCHIVE names a copy of the release (a file or a URL), and NATS_SHA256 the sum of another release.
# NATS_MACHINE=x86_64 or aarch64 fetches the release for another host, without running it.
# Exit codes: 0 done · 2 bad usage, or there is no source for this host · any other: nothing was installed.
set -euo pipefail

# The sums are those that the NATS project pins in its own image: nats-io/nats-docker, 2.10.x/alpine3.22/Dockerfile.
release=v2.10.29
machine=${NATS_MACHINE:-$(uname -m)}
case $machine in
  x86_64) arch=amd64 sum=e314da74a83a1d3876db8814c27eb990fe729640fd6452025b441bcede8390da ;;
  aarch64) arch=arm64 sum=da4b27942ecfb4c5f0c54553d2e7f470ddda9d7581cfe8131b351a0e223ed401 ;;
  *) arch='' sum='' ;;
esac

die() { local code=$1; shift; printf 'install-nats.sh: %s\n' "$*" >&2; exit "$code"; }

unpack_debian() {
  local mirror options
  [ "$machine" = "$(uname -m)" ] || die 2 "Debian's build is fetched only for this host; use --static"
  command -v apt-get >/dev/null || die 2 "this is not Debian; use --static"
  # shellcheck disable=SC2016  # $(REPO_URI) is a field of apt's format, not a command
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -E '/debian/?$' | head -n 1 || true)
  [ -n "$mirror" ] || die 2 "apt has no Debian mirror; use --static"

  mkdir -p "$work/lists/partial" "$work/cache"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$work/sources.list"
  options=(-q -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
  cd "$work"
  apt-get "${options[@]}" update
  apt-get "${options[@]}" download nats-server/trixie
  dpkg-deb --extract nats-server_*.deb root
  program=$work/$(find root -type f -path '*bin/nats-server' -print -quit)
  licence=$work/root/usr/share/doc/nats-server/copyright
}

fetch() {
  if [[ $1 != *://* ]]; then
    cat -- "$1"
  elif command -v curl >/dev/null; then
    curl --fail --silent --show-error --location --connect-timeout 20 --speed-time 60 --url "$1"
  else
    wget --no-verbose --timeout=20 --tries=1 --output-document=- -- "$1"
  fi
}

unpack_static() {
  local from=https://github.com/nats-io/nats-server/releases/download/$release/nats-server-$release-linux-$arch.tar.gz
  local expected=${NATS_SHA256:-$sum} actual
  from=${NATS_ARCHIVE:-$from}
  [ -n "$expected" ] || die 2 "no release is known for $machine; set NATS_ARCHIVE and NATS_SHA256"
  fetch "$from" >"$work/archive" \
    || die 1 "$from cannot be fetched; copy that file to this host, and run again with NATS_ARCHIVE=/path/to/it"
  actual=$(sha256sum <"$work/archive" | cut -d ' ' -f 1)
  [ "$actual" = "${expected,,}" ] \
    || die 1 "$from has the SHA-256 $actual, not $expected; fetch it again, or set NATS_SHA256 for another release"
  tar --no-same-owner -xzf - -C "$work" <"$work/archive"
  program=$(find "$work" -type f -name nats-server -print -quit)
  licence=${program%/*}/LICENSE
}

kind=debian
[ "${1:-}" != --static ] || { kind=static; shift; }
[[ $# = 1 && $1 != -* ]] || { sed -n '2,9s/^# //p' "$0" >&2; exit 2; }
mkdir -p "$1"
folder=$(realpath "$1")
if [ $kind = debian ] && "$folder/nats-server" --version >/dev/null 2>&1; then exit 0; fi

# /tmp may be small, or mounted noexec.
work=$(mktemp -d "$folder/.nats-XXXXXX")
trap 'rm -rf "$work"' EXIT
if [ $kind = debian ]; then unpack_debian; else unpack_static; fi
[ -f "$program" ] || die 1 "the download contains no nats-server"
chmod 755 "$program"
version="($machine)"
[ "$machine" != "$(uname -m)" ] || version=$("$program" --version 2>&1) \
  || die 1 "this nats-server does not run here; use --static with the release for $(uname -m): $version"
[ ! -f "$licence" ] || mv -fT "$licence" "$folder/nats-server.LICENSE"
mv -fT "$program" "$folder/nats-server"
echo "Installed nats-server ${version##* } in $folder."
