#!/usr/bin/env bash
# Runs a command of the built tests as an ordinary user, because root ignores file modes and gets other inputs.
#
#   scripts/as-user.sh dotnet test artifacts/bin/Swarm.EndToEndTests/release/Swarm.EndToEndTests.dll --filter Name~Solo
#
# For anybody but root this just runs the command in the checkout. Root's command runs as the account swarm-test, which
# scripts/install.sh creates, in a temporary copy of the checkout: that account may be unable to read the original, and
# must not change it. What the command writes to artifacts/test-results is copied back.
set -euo pipefail
[ $# -gt 0 ] || { sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; }
cd "$(dirname "$0")/.."
[ "$(id -u)" = 0 ] || exec "$@"

user=swarm-test
die() { echo "as-user.sh: $*" >&2; exit 2; }
home=$(getent passwd $user | cut -d: -f6) || die "there is no account $user; run 'scripts/install.sh test'"
as_user=(setpriv --reuid "$user" --regid "$user" --init-groups --)
may() { "${as_user[@]}" test "$@"; }
may -x "$(readlink -f "$(command -v dotnet)")" \
  || die "$user cannot run $(command -v dotnet); install the .NET SDK for all users, or test as an ordinary user"

copy=$(mktemp -d "$home/checkout-XXXXXX")
trap 'rm -rf "$copy"' EXIT
trap 'exit 130' INT TERM

# The sources keep their exact times, by which demo.sh knows that its build is current.
tar -c --format=pax --exclude=./artifacts --exclude=./.git --exclude=.swarm . | tar -x -C "$copy"
mkdir -p "$copy/artifacts/test-results"
for built in artifacts/bin/Swarm.{BrowserTests,Cli,EndToEndTests,Simulation,TestCampaign}/{debug,release} \
  artifacts/{demo,test-packages}; do
  [ ! -d "$built" ] || cp -a --reflink=auto --parents "$built" "$copy"
done
if [ -n "${SWARM_PUBLISHED:-}" ]; then
  cp -a --reflink=auto "$SWARM_PUBLISHED/." "$copy/artifacts/swarm"
  SWARM_PUBLISHED=$copy/artifacts/swarm
fi
chown -hR $user: "$copy"

# The tools are gigabytes that nobody changes, so they are linked where that is possible.
if [ -d artifacts/tools ]; then
  mkdir "$copy/artifacts/tools"
  for tool in nats-2.15 nats-2.10 conda-forge epics jupyter llama docker-registry vsftpd; do
    from=$(readlink -e artifacts/tools/$tool) || continue
    to=$copy/artifacts/tools/$tool
    if may -r "$from"; then
      ln -s "$from" "$to"
    elif ! cp -al "$from" "$to" 2>/dev/null; then
      rm -rf "$to"
      cp -a "$from" "$to"
    fi
  done
fi

# Root's NuGet packages spare the account a second download.
packages=${NUGET_PACKAGES:-$HOME/.nuget/packages}
if [ -d "$packages" ]; then
  "${as_user[@]}" mkdir -p "$home/.nuget/packages"
  flock "$home" rsync -a --ignore-existing --chown=$user:$user "$packages/" "$home/.nuget/packages"
fi

# An ordinary user has no sbin folder on PATH.
path=""
IFS=: read -ra folders <<<"$PATH"
for folder in "${folders[@]}"; do
  if [[ $folder != */sbin ]] && may -x "$folder"; then path+=:$folder; fi
done

code=0
(
  for name in $(compgen -e); do
    case $name in
      NUGET_PACKAGES | DOTNET_CLI_HOME) unset "$name" ;;
      PATH | LANG | LC_* | TZ | TERM | CI | SWARM_* | DOTNET_* | NUGET_* | VSTEST_* | SSL_CERT_* | *_proxy | *_PROXY) ;;
      *) export -n "${name?}" ;;
    esac
  done
  cd "$copy"
  export HOME=$home USER=$user LOGNAME=$user SHELL=/bin/bash
  exec "${as_user[@]}" env PATH="${path#:}" "$@"
) || code=$?
mkdir -p artifacts/test-results
cp -R "$copy/artifacts/test-results/." artifacts/test-results
exit "$code"
