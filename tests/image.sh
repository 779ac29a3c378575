#!/usr/bin/env bash
# Builds the Dockerfile with podman, starts an agent in the image, and checks the result of a campaign.
#
#   tests/image.sh             needs root, podman, runc, debootstrap and micromamba (scripts/install.sh test)
#   tests/image.sh --compose   also runs the services of compose.yaml; needs docker-compose (conda-forge) on PATH
#
# No image registry is contacted. The base images are stand-ins, made from Debian's packages and the host's .NET.
# Images and layers stay in artifacts/image, so a second run compiles only if the sources changed.
set -euo pipefail
case ${1:-} in
  "" | --compose) ;;
  *) sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac
[ "$(id -u)" = 0 ] || { echo "image.sh: this test needs root" >&2; exit 2; }
cd "$(dirname "$0")/.."

image=localhost/swarm-agent
debian=docker.io/library/debian:trixie-slim
sdk=mcr.microsoft.com/dotnet/sdk:11.0
aspnet=mcr.microsoft.com/dotnet/aspnet:11.0
micromamba=$(sed -n 's/^FROM \(.*\) AS micromamba$/\1/p' Dockerfile)
home=$PWD/artifacts/image
work=$(mktemp -d)

configure_podman() {
  export CONTAINERS_STORAGE_CONF=$work/storage.conf CONTAINERS_CONF=$work/containers.conf
  unset CONTAINER_HOST CONTAINER_CONNECTION
  # Podman limits the length of this path, and the store remembers it.
  local run
  run=/run/swarm-image-$(cksum <<<"$home" | cut -d' ' -f1)
  cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "overlay"
graphroot = "$home/store"
runroot = "$run/store"
[storage.options.overlay]
skip_mount_home = "true"
END
  cat >"$CONTAINERS_CONF" <<END
[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
helper_binaries_dir = ["$home/network/usr/lib/podman"]
runtime = "runc"
tmp_dir = "$run/engine"
[network]
network_backend = "netavark"
network_config_dir = "$work/networks"
END
}

# These resolve the names of services. Installing them would change the network backend of the host's own podman.
unpack_network_tools() {
  [ ! -d "$home/network" ] || return 0
  (cd "$work" && apt-get -q -o APT::Sandbox::User=root download netavark aardvark-dns)
  mkdir -p "$home"
  local package
  for package in "$work"/*.deb; do dpkg-deb --extract "$package" "$home/network"; done
}

build() { nice podman build --pull=never --network host --format docker "$@"; }

make_base_images() {
  if ! podman image exists $debian; then
    nice unshare --mount debootstrap --variant=minbase trixie "$work/debian"
    apt-config dump | grep -i '^Acquire::http::Proxy' >"$work/debian/etc/apt/apt.conf.d/proxy" || true
    tar -c -C "$work/debian" --exclude='*.deb' --exclude='./var/lib/apt/lists/*' . \
      | podman import --change ENV=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin - $debian
  fi
  cat >"$work/Dockerfile" <<END
FROM $debian AS aspnet
COPY dotnet /usr/share/dotnet/
COPY host /usr/share/dotnet/host
COPY shared /usr/share/dotnet/shared
FROM $debian AS micromamba
RUN cp /bin/false /bin/micromamba
FROM $debian AS sdk
COPY . /usr/share/dotnet
ENV PATH=\$PATH:/usr/share/dotnet RestoreSources=/packages DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 \\
  DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1 NUGET_CERT_REVOCATION_MODE=offline
END
  local dotnet
  dotnet=$(dirname "$(readlink -f "$(command -v dotnet)")")
  podman image exists $aspnet || build --file "$work/Dockerfile" --target aspnet --tag $aspnet "$dotnet"
  podman image exists $sdk || build --file "$work/Dockerfile" --target sdk --tag $sdk "$dotnet"
  podman image exists "$micromamba" || build --file "$work/Dockerfile" --target micromamba --tag "$micromamba" "$dotnet"
}

# The host restores from its own NuGet sources, and its package folder is the only source inside the build.
# The host also fetches the old glibc.
build_image() {
  local sysroot
  sysroot=$(scripts/find-sysroot.sh) || { echo "image.sh: there is no glibc 2.28; install micromamba" >&2; exit 2; }
  nice dotnet restore src/Swarm.Native -p:_IsPublishing=true -p:NativeProgram=true \
    --artifacts-path "$home/restore" -v quiet
  build --volume "${NUGET_PACKAGES:-$HOME/.nuget/packages}:/packages:ro" \
    --volume "$sysroot:/source/artifacts/tools/sysroot:ro" --tag $image .
}

write_campaign() {
  install -d -m 755 "$work/campaign"
  install -m 644 /dev/stdin "$work/campaign/workflow.yml" <<'END'
pegasus: 5.0.4
name: image
transformationCatalog: {transformations: [{name: sh, sites: [{name: condorpool, pfn: /bin/sh}]}]}
jobs:
- id: describe
  name: sh
  arguments: [-c, '. /etc/os-release; echo $(id -un) on $VERSION_CODENAME >lower']
  uses: [{lfn: lower, type: output, stageOut: false}]
- id: convert
  name: sh
  arguments: [-c, 'tr a-z A-Z <lower >upper']
  uses: [{lfn: lower, type: input}, {lfn: upper, type: output}]
END
}

# expect WHAT EXPECTED ACTUAL
expect() {
  [ "$2" = "$3" ] || { echo "image.sh: $1: expected '$2', got '$3'" >&2; exit 1; }
  echo "ok: $1"
}

# Repeats a command until it succeeds. After three minutes, the last try shows its error.
wait_for() {
  local deadline=$((SECONDS + 180))
  while ((SECONDS < deadline)); do
    if "$@" >/dev/null 2>&1; then return; fi
    sleep 1
  done
  "$@"
}

# check_campaign AGENT SHELL_COMMAND...
check_campaign() {
  local run="timeout 180 swarm campaign run /campaign/workflow.yml --args exact --agent $1 --results /tmp/results"
  expect "the result of a campaign at $1" "SWARM ON TRIXIE" "$("${@:2}" -ec "$run >&2; cat /tmp/results/upper")"
}

test_agent() {
  podman run --detach --pull=never --name agent --network none --volume "$work/campaign:/campaign:ro" \
    $image agent start --name solo
  wait_for podman exec agent swarm agent status --agent solo
  podman exec agent test -x /usr/lib/swarm/swarm-managed
  expect "processes on .NET" "" "$(podman exec agent sh -c 'grep -ls libcoreclr /proc/[0-9]*/maps')"
  check_campaign solo podman exec agent sh
  podman stop --time 60 agent
  expect "the exit code after SIGTERM" 0 "$(podman wait agent)"
}

compose() { DOCKER_CONFIG=$work/docker DOCKER_HOST=unix://$work/engine.sock timeout 300 docker-compose "$@"; }

compose_run() { compose run --rm --no-deps -T --interactive=false --volume "$work/campaign:/campaign:ro" "$@"; }

# has_leader AGENT PATTERN: reads the output, because with podman `compose run` can exit with 0 after a failure.
has_leader() { compose_run operator pool status --agent "$1" | grep -E "^leader +$2\$"; }

is_replicated() { [ "$(compose_run operator pool status --agent a:7411 | grep -cw follower)" = 2 ]; }

# The engine has its own network namespace, so its bridge and firewall rules leave the host's network alone.
test_compose() {
  unshare --net podman system service --time 0 "unix://$work/engine.sock" &
  engine=$!
  wait_for test -S "$work/engine.sock"
  compose up --detach --no-build
  wait_for is_replicated
  wait_for has_leader a:7411 '[abc]'
  compose stop a
  wait_for has_leader b:7411 '[bc]'
  check_campaign b:7411 compose_run --entrypoint sh operator
}

cleanup() {
  local code=$? container
  set +e
  if [ $code != 0 ]; then
    for container in $(podman ps --all --quiet); do podman logs --names --tail 20 "$container"; done
  fi
  if [ -n "${engine:-}" ]; then
    compose down --timeout 0 --remove-orphans
    kill "$engine"
    wait "$engine"
  fi
  podman rm --all --force --time 0 >/dev/null
  podman volume prune --force >/dev/null
  rm -rf --one-file-system "$work"
}

configure_podman
engine=""
trap cleanup EXIT
trap 'exit 130' INT TERM
unpack_network_tools
make_base_images
build_image
write_campaign
test_agent
[ $# = 0 ] || test_compose
echo "image.sh: passed"
