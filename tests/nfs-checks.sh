#!/usr/bin/env bash
# The checks that nfs.sh runs. The arguments are two mounts of one NFS export, with separate caches.
set -euo pipefail
a=$1 b=$2

fail() { echo "nfs-checks.sh: $*" >&2; exit 1; }

for folder in "$a" "$b"; do
  [ "$(stat -f -c %T "$folder")" = nfs ] || fail "$folder is not on NFS"
done
[ "$(stat -c %d "$a")" != "$(stat -c %d "$b")" ] || fail "the mounts share their cache"
echo "ok: two NFS mounts with separate caches"

status=0
flock "$a/lock" flock --nonblock --conflict-exit-code 75 "$b/lock" true || status=$?
[ $status = 75 ] || fail "a lock on one mount did not exclude the other (exit code $status)"
flock --nonblock "$b/lock" true || fail "the lock was not released"
echo "ok: a lock on one mount excludes the other"
