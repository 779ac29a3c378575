#!/usr/bin/env bash
# Unpacks the nats-server of Debian 13 into FOLDER, for hosts whose own is too old to replicate the log (before 2.10.23).
# It needs no root: apt downloads the package from the host's Debian mirror and checks its signature.
#
#   scripts/install-nats.sh FOLDER
set -euo pipefail
[ $# = 1 ] || { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }
mkdir -p "$1"
target=$(cd "$1" && pwd)/nats-server
[ ! -x "$target" ] || exit 0

command -v apt-get >/dev/null || { echo "install-nats.sh: this is not Debian; get nats-server from nats.io" >&2; exit 2; }
# shellcheck disable=SC2016  # $(REPO_URI) is a field of apt's format, not a command
mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -E '/debian/?$' | head -n 1 || true)
[ -n "$mirror" ] || { echo "install-nats.sh: apt has no Debian mirror; get nats-server from nats.io" >&2; exit 2; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/lists/partial" "$work/cache"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >"$work/sources.list"
options=(-q -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
  -o "Dir::Cache=$work/cache" -o Acquire::Languages=none -o "APT::Sandbox::User=$(id -un)")
cd "$work"
apt-get "${options[@]}" update
apt-get "${options[@]}" download nats-server/trixie
dpkg-deb --extract nats-server_*.deb root
install -m 755 "$(find root -type f -name nats-server -perm -u+x | grep bin/ | head -n 1)" "$target"
