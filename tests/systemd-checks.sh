#!/usr/bin/env bash
# The checks that systemd.sh runs in its container. They install the unit by the commands in the unit's own header.
set -euo pipefail

fail() { echo "systemd-checks.sh: $*" >&2; exit 1; }
[ "${1:-}" = --inside ] || fail "this script changes its host; run tests/systemd.sh instead"
trap '[ $? = 0 ] || journalctl -u swarm-agent --no-pager --lines 40' EXIT

has() { [ "$(systemctl show swarm-agent --value --property "$1")" = "$2" ]; }
is_member() { swarm agent list | grep -E "^$1 +member "; }

await() {
  for _ in $(seq 240); do
    if "$@"; then return; fi
    sleep 0.5
  done
  fail "timed out: $*"
}

# Runs a job that reports its account, the first process that it sees, and its input.
check_sandbox() {
  mkdir -p "$1/input"
  echo "$1" >"$1/input/word"
  cat >"$1/workflow.yml" <<END
pegasus: "5.0"
name: $1
transformationCatalog:
  transformations:
    - {name: sh, sites: [{name: local, pfn: /bin/sh, type: installed}]}
jobs:
  - type: job
    name: sh
    id: report
    arguments: [-c, "id -un; cat /proc/1/comm word"]
    stdout: report
    uses: [{lfn: word, type: input}, {lfn: report, type: output, stageOut: true}]
END
  swarm campaign run "$1/workflow.yml" --input-dir "$1/input" --results "$1/output" || fail "the job failed"
  printf '%s\n' swarm bwrap "$1" | diff - "$1/output/report" || fail "the job's output is wrong"
}

# Replaces a library of a unit's agent, as an update does. needrestart must notice that, and leave the agent alone.
check_update() {
  local main report library=/var/lib/libupdated.so
  install /lib/*-linux-gnu/libutil.so.1 $library
  mkdir "/run/systemd/system/$1.service.d"
  printf '%s\n' '[Service]' Environment=LD_PRELOAD=$library >"/run/systemd/system/$1.service.d/library.conf"
  systemctl daemon-reload
  systemctl restart "$1"
  main=$(systemctl show "$1" --property MainPID)
  install /lib/*-linux-gnu/libutil.so.1 $library
  report=$(needrestart -l -r a -u NeedRestart::UI::stdio 2>&1)
  [[ $report == *"$1.service"* ]] || fail "needrestart has not noticed the update: $report"
  [ "$(systemctl show "$1" --property MainPID)" = "$main" ] || fail "needrestart has restarted $1"
  rm "/run/systemd/system/$1.service.d/library.conf"
  systemctl daemon-reload
}

eval "$(sed -n '1,/^\[Unit\]/s/^#      //p' swarm-agent.service)"
has ActiveState active || fail "the steps did not start the service"
has UnitFileState enabled || fail "the steps did not enable the service"
has LimitMEMLOCK infinity || fail "locked memory is limited"
[ "$(cut -f 2 /run/nvidia | xargs)" = '0 0' ] || fail "nvidia-modprobe has run without privileges"
echo "ok: the installation steps"

check_update swarm-agent
echo "ok: an update restarts nothing"

echo 'execution.sandbox: always' >>/etc/swarm/agent.yaml
systemctl restart swarm-agent
agent=$(systemctl show swarm-agent --value --property MainPID)
[[ $(findmnt --task "$agent" -n -o VFS-OPTIONS /) == ro,* ]] || fail "systemd did not apply the unit's restrictions"
check_sandbox first
# Not every host refuses a sandbox for this, so the job alone does not show it.
if grep ' /proc/' "/proc/$agent/mounts"; then fail "the unit covers parts of /proc"; fi
echo "ok: a job in a sandbox"

# Rootless podman would leave a process behind.
report=$(runuser -u swarm -- env XDG_STATE_HOME=/var/lib \
  swarm agent doctor --config /etc/swarm/agent.yaml --set execution.containers=absent --output json)
[[ $report == *"the variables of process $agent"* ]] || fail "the doctor does not use the service's variables"

mkdir long
cat >long/workflow.yml <<END
pegasus: "5.0"
name: long
transformationCatalog:
  transformations:
    - {name: sh, sites: [{name: local, pfn: /bin/sh, type: installed}]}
jobs:
  - {type: job, name: sh, id: wait, arguments: [-c, "sleep 599; true"]}
END
swarm campaign run long/workflow.yml --detach
program=$(await pgrep --exact --full 'sleep 599')
touch "/proc/$agent/root/tmp/kept"
systemctl reload swarm-agent
systemctl kill --kill-who=main --signal=KILL swarm-agent
await has NRestarts 1
await has ActiveState active
check_sandbox second
agent=$(systemctl show swarm-agent --value --property MainPID)
[ -e "/proc/$agent/root/tmp/kept" ] || fail "the crash has emptied /tmp"
kill "$program" || fail "the program has not survived"
timeout 60 swarm campaign watch long || fail "the program was not adopted"
echo "ok: a program outlives a reload and SIGKILL"

report=$(runuser -u swarm -- env HOME=/var/lib/swarm swarm agent start --name low --port 443 2>&1) || true
[[ $report == *'needs a privilege'* ]] || fail "the refusal of port 443 names no remedy"
mkdir /etc/systemd/system/swarm-agent.service.d
printf '%s\n' '[Service]' AmbientCapabilities=CAP_NET_BIND_SERVICE >/etc/systemd/system/swarm-agent.service.d/port.conf
echo 'port: 443' >>/etc/swarm/agent.yaml
systemctl daemon-reload
systemctl restart swarm-agent
check_sandbox third
systemctl reload swarm-agent
check_sandbox fourth
: </dev/tcp/127.0.0.1/443
echo "ok: sandboxes at an agent on port 443, also after a reload"

runuser -u swarm -- env XDG_STATE_HOME=/var/lib XDG_RUNTIME_DIR=/run swarm ca token --for other --output quiet \
  | swarm ca join -
swarm agent start --name other --port 0 --detach
await is_member other
swarm agent stop other --agent other
echo "ok: the service enrols another agent"

XDG_STATE_HOME=/var/lib swarm ca revoke other --why test
runuser -u swarm -- test -r /var/lib/swarm/lab/identity/trust.json || fail "the agent cannot read the revocation"
XDG_STATE_HOME=/var/lib swarm ca delegate lab
chown -R swarm:swarm /var/lib/swarm/lab/identity
systemctl restart swarm-agent
swarm agent status >/dev/null
echo "ok: a restart after changes by the CA"

run=$(systemctl show swarm-agent --value --property InvocationID)
systemctl stop swarm-agent
journalctl --sync
journalctl "_SYSTEMD_INVOCATION_ID=$run" | grep 'broker stopped' || fail "the agent did not stop its broker"
has Result success || fail "the service did not stop cleanly"
if pgrep --list-full --uid swarm; then fail "processes outlived the service"; fi
echo "ok: a clean stop"

unset SWARM_AGENT
export HOME='/var/lib/a 100% home'
mkdir "$HOME"
rm /etc/needrestart/conf.d/swarm-agent.conf
odd=$'a "b" \\$c %d\n`e`'
MODULEPATH=$odd CUDA_VISIBLE_DEVICES='' swarm init --name first --service
agent=$(systemctl show swarm-agent-first --value --property MainPID)
[ "$(sed -zn 's/^MODULEPATH=//p' "/proc/$agent/environ" | tr -d '\0')" = "$odd" ] || fail "MODULEPATH has changed"
grep -qzx CUDA_VISIBLE_DEVICES= "/proc/$agent/environ" || fail "the empty list of GPUs is lost"
[[ $(SLURM_CONF=x swarm agent doctor --output json) == *"process $agent; this shell differs in SLURM_CONF."* ]] \
  || fail "the doctor does not use the service's variables"
systemctl is-enabled swarm-agent-first
check_update swarm-agent-first
systemctl reload swarm-agent-first
systemctl kill --kill-who=main --signal=KILL swarm-agent-first
await swarm agent list
echo "ok: swarm init --service"

useradd --create-home ann
as_ann() { runuser -u ann -- env --chdir=/home/ann HOME=/home/ann XDG_RUNTIME_DIR="/run/user/$(id -u ann)" "$@"; }
printf '%s\n' '[Login]' KillUserProcesses=yes >/etc/systemd/logind.conf
systemctl start dbus systemd-logind systemd-user-sessions
loginctl enable-linger ann
await as_ann systemctl --user show-environment
swarm invite second | as_ann swarm join --service --port 7421
as_ann swarm agent stop
as_ann swarm agent start --detach
as_ann systemctl --user is-active swarm-agent-second
echo '127.0.0.1 renamed' >>/etc/hosts
hostname renamed
systemctl restart "user@$(id -u ann)"
await as_ann systemctl --user is-active swarm-agent-second
await is_member second
echo "ok: swarm join --service, which starts with its user's systemd, also under a new host name"

# Detaches an agent in a login of ann, and returns once logind has ended that login.
detach_in_login() {
  echo 'session required pam_systemd.so' | cat /etc/pam.d/runuser - >/etc/pam.d/runuser-l
  systemd-run --quiet --wait --pipe runuser --login ann --command \
    "swarm agent start --detach --name $1 --port 0 2>&1; grep ^0:: /proc/self/cgroup" >login.log
  await test ! -e "/sys/fs/cgroup$(sed -n 's/^0:://p' login.log)"
  grep -q 'is ready' login.log || fail "the agent has not started: $(cat login.log)"
}

detach_in_login kept
as_ann swarm agent stop kept --agent kept || fail "the agent has ended with the login"
loginctl disable-linger ann
detach_in_login ended
grep -q 'ends the processes of a login' login.log || fail "there was no warning: $(cat login.log)"
if pgrep --full -- '--name ended'; then fail "logind ends no processes here"; fi
echo "ok: a detached agent outlives the login of a user who lingers, and another user is warned"
