#!/usr/bin/env bash
# Puts a nats-server of the supported line and its licence into FOLDER, if it runs on this host. It needs no root.
#
#   install-nats.sh FOLDER            keeps one that is there; else Debian testing's (glibc 2.34), or the static release
#   install-nats.sh --static FOLDER   the NATS project's static release, for any Linux; its SHA-256 is checked
#
# NATS_ARCHIVE names a copy of the static release (a file or a URL), and NATS_SHA256 the sum of another release.
# NATS_MACHINE=x86_64 or aarch64 fetches it for another host, without running it. NATS_SUITE names another Debian.
# Exit codes: 0 done · 2 bad usage, or there is no source for this host · any other: nothing was installed.
set -euo pipefail

# The sums are those that the NATS project pins in its own image: nats-io/nats-docker, 2.15.x/alpine3.25/Dockerfile.
release=v2.15.4
suite=${NATS_SUITE:-forky}
machine=${NATS_MACHINE:-$(uname -m)}
case $machine in
  x86_64) arch=amd64 sum=f18e89a0646174fef4eae3ba9f6e8bec96f277657f089f1c2e6b51d3f37b9d85 ;;
  aarch64) arch=arm64 sum=8ce448e40add804c5ed7be3fffe6d0e821d62afe4206c3241dad5c1266434d93 ;;
  *) arch='' sum='' ;;
esac

die() { local code=$1; shift; printf 'install-nats.sh: %s\n' "$*" >&2; exit "$code"; }

# is_wanted PROGRAM: whether it runs here, and is not older than the release's line. Another suite has what it has.
is_wanted() {
  local found
  found=$("$1" --version 2>/dev/null) || return
  [ -n "${NATS_SUITE:-}" ] || printf '%s\n' "${release%.*}" "${found##* }" | sort -CV
}

# apt checks the signature of what the host's mirror sends.
unpack_debian() {
  local mirror options
  [ "$machine" = "$(uname -m)" ] && command -v apt-get >/dev/null || return
  # shellcheck disable=SC2016  # $(REPO_URI) is a field of apt's format, not a command
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -E '/debian/?$' | head -n 1 || true)
  [ -n "$mirror" ] || return

  mkdir -p "$work/lists/partial" "$work/cache"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$work/sources.list"
  options=(-q -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::Cache=$work/cache" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)"
    -o Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false)
  (cd "$work" && apt-get "${options[@]}" update && apt-get "${options[@]}" download "nats-server/$suite") || return
  dpkg-deb --extract "$work"/nats-server_*.deb "$work/debian" || return
  program=$(find "$work/debian" -type f -path '*bin/nats-server' -print -quit)
  licence=$work/debian/usr/share/doc/nats-server/copyright
  is_wanted "$program"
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
  mkdir "$work/static"
  tar --no-same-owner -xzf - -C "$work/static" <"$work/archive"
  program=$(find "$work/static" -type f -name nats-server -print -quit)
  licence=${program%/*}/LICENSE
}

kind=debian
[ "${1:-}" != --static ] || { kind=static; shift; }
[[ $# = 1 && $1 != -* ]] || { sed -n '2,9s/^# //p' "$0" >&2; exit 2; }
mkdir -p "$1"
folder=$(realpath "$1")
if [ $kind = debian ] && is_wanted "$folder/nats-server"; then exit 0; fi

# /tmp may be small, or mounted noexec.
work=$(mktemp -d "$folder/.nats-XXXXXX")
trap 'rm -rf "$work"' EXIT
if [ $kind = static ] || ! unpack_debian; then
  [ -z "${NATS_SUITE:-}" ] || die 1 "the nats-server of Debian's $suite cannot be fetched, or does not run here"
  unpack_static
fi
[ -f "$program" ] || die 1 "the download contains no nats-server"
chmod 755 "$program"
version="($machine)"
[ "$machine" != "$(uname -m)" ] || version=$("$program" --version 2>&1) \
  || die 1 "this nats-server does not run here; use the static release for $(uname -m): $version"
[ ! -f "$licence" ] || mv -fT "$licence" "$folder/nats-server.LICENSE"
mv -fT "$program" "$folder/nats-server"
echo "Installed nats-server ${version##* } in $folder."
