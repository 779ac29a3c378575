#!/usr/bin/env bash
# Installs the Debian packages that are missing, and nothing that is there. It starts and enables no service.
#
#   scripts/install.sh GROUP|PACKAGE...      groups: run  test-default  test  bench  peers  faults  campaigns  all
#   scripts/install.sh --list GROUP...       prints what is missing, one a line; installs nothing
#
# Exit codes: 0 everything is there · 2 it may not install, or does not know a word; the command to run is printed
#             · 1 the installation failed; the log is named.
set -euo pipefail
cd "$(dirname "$0")/.."

# package -> what proves that it is there: a program, a file, or a module of Debian's python3
declare -A PROOF=(
  [nats-server]=nats-server [rsync]=rsync [openssh-client]=ssh [openssh-server]=sshd [e2fsprogs]=chattr [xfsprogs]=mkfs.xfs
  [strace]=strace [iptables]=iptables [iproute2]=ip [gcc]=gcc
  [bowtie2]=bowtie2 [bowtie2-examples]=/usr/share/doc/bowtie2/examples [samtools]=samtools [bcftools]=bcftools
  [imagemagick]=convert [montage]=mProjectPP [parallel]=parallel [snakemake]=snakemake
  [python3-distributed]=py:distributed [etcd-server]=etcd [faketime]=faketime [time]=/usr/bin/time
  [python3-pip]=/usr/bin/pip3 [curl]=curl [python3]=/usr/bin/python3 [python3-numpy]=py:numpy
  [podman]=podman [runc]=runc [bubblewrap]=bwrap [cwltool]=cwltool [patchelf]=patchelf
  [environment-modules]=/etc/profile.d/modules.sh [shellcheck]=shellcheck [git]=git [debootstrap]=debootstrap
  [skopeo]=skopeo [lua5.3]=lua5.3 [lua-filesystem]=/usr/share/doc/lua-filesystem [lua-json]=/usr/share/doc/lua-json
  [lua-posix]=/usr/share/doc/lua-posix [lua-term]=/usr/share/doc/lua-term
  [slurmctld]=slurmctld [slurmd]=slurmd [slurm-client]=sbatch [munge]=munged
  [slurm-wlm-basic-plugins]=/usr/share/doc/slurm-wlm-basic-plugins
  [sqlite3]=sqlite3 [bindfs]=bindfs [mpich]=mpicc.mpich [libmpich-dev]=/usr/share/doc/libmpich-dev
  [openmpi-bin]=mpirun.openmpi [libopenmpi-dev]=/usr/share/doc/libopenmpi-dev
  [tinyproxy-bin]=tinyproxy [openssl]=openssl [globus-gridftp-server-progs]=globus-gridftp-server
  [gfal2-util-scripts]=gfal-copy [gfal2-plugin-file]=/usr/share/doc/gfal2-plugin-file
  [gfal2-plugin-gridftp]=/usr/share/doc/gfal2-plugin-gridftp
  [socat]=socat [tmux]=tmux [chromium]=chromium [prometheus]=promtool [slurmdbd]=slurmdbd [mariadb-server-core]=mariadbd
)
RUN="rsync openssh-client e2fsprogs"
SLURM="slurmctld slurmd slurm-client slurm-wlm-basic-plugins munge"
ACCOUNTS="slurmdbd mariadb-server-core"
CAMPAIGNS="bowtie2 bowtie2-examples samtools bcftools imagemagick montage"
FLOWS="podman runc bubblewrap python3-distributed snakemake cwltool environment-modules"
LMOD="lua5.3 lua-filesystem lua-json lua-posix lua-term"
# What ./test.sh needs without a flag, and what all tests need.
DEFAULT="$RUN $SLURM openssh-server podman runc bubblewrap environment-modules iptables iproute2 xfsprogs curl python3"
DEFAULT="$DEFAULT nats-server shellcheck prometheus tmux"
TEST="$DEFAULT $CAMPAIGNS $ACCOUNTS $FLOWS $LMOD skopeo strace gcc time git debootstrap"
TEST="$TEST python3-pip chromium socat mpich libmpich-dev openmpi-bin libopenmpi-dev bindfs sqlite3 tinyproxy-bin patchelf"
TEST="$TEST python3-numpy openssl globus-gridftp-server-progs gfal2-util-scripts gfal2-plugin-file gfal2-plugin-gridftp"
FAULTS="$RUN strace iptables iproute2 faketime socat"
BENCH="$RUN $SLURM bubblewrap time iproute2 openssh-server gcc parallel snakemake python3-distributed python3-numpy etcd-server"

has() {  # has PACKAGE: whether its proof is found
  local proof=${PROOF[$1]}
  # Debian's two module systems conflict. A host keeps its Lmod, and skips the tests of the other one.
  if [ "$1" = environment-modules ] && [ "$(dpkg-query -Wf '${db:Status-Status}' lmod 2>/dev/null)" = installed ]; then
    return 0
  fi
  case $proof in
    py:*) [ -x /usr/bin/python3 ] && /usr/bin/python3 -c "import importlib.util as u, sys; sys.exit(u.find_spec('${proof#py:}') is None)" 2>/dev/null ;;
    /*)   [ -e "$proof" ] ;;
    *)    PATH="$PATH:/usr/local/sbin:/usr/sbin:/sbin" command -v "$proof" >/dev/null ;;
  esac
}

words=() list=no tests=no slow=no peers=no broker=no
for word in "$@"; do
  case $word in
    --list)    list=yes ;;
    run)       read -ra more <<<"$RUN";            words+=("${more[@]}") ;;
    campaigns) read -ra more <<<"$CAMPAIGNS";      words+=("${more[@]}") ;;
    test-default) read -ra more <<<"$DEFAULT";     words+=("${more[@]}"); tests=yes ;;
    test)      read -ra more <<<"$TEST";           words+=("${more[@]}"); tests=yes slow=yes ;;
    bench)     read -ra more <<<"$BENCH";          words+=("${more[@]}"); broker=yes ;;
    peers)     words+=(iproute2); peers=yes broker=yes ;;
    faults)    read -ra more <<<"$FAULTS";         words+=("${more[@]}"); broker=yes ;;
    all)       read -ra more <<<"$TEST $BENCH $FAULTS";    words+=("${more[@]}"); tests=yes slow=yes ;;
    *) [ -n "${PROOF[$word]:-}" ] || { echo "install.sh: '$word' is neither a group (run, campaigns, test-default, test, bench, peers, faults, all) nor a known package" >&2; exit 2; }
       words+=("$word") ;;
  esac
done
[ ${#words[@]} -gt 0 ] || { sed -n '2,8s/^# \{0,1\}//p' "$0" >&2; exit 2; }

# Debian 12 lacks these tools. With micromamba they are installed from conda-forge below the build's output; without
# it their tests are skipped.
forge=artifacts/tools/conda-forge
FORGE="grpcurl mcp mkdocs mypy ruff sysroot_linux-$(uname -m | sed s/x86_//)=2.28"
[ "$slow" = no ] || FORGE="$FORGE apptainer conda ipykernel nbconvert-core parsl pegasus-wms.api prov rocrate seaweedfs"
if [ "$list" = no ] && [ "$tests" = yes ] && ! grep -qsF "$FORGE" $forge/complete && command -v micromamba >/dev/null; then
  echo "Installing $FORGE from conda-forge (log: artifacts/conda-forge.log)" >&2
  mkdir -p artifacts
  rm -rf $forge
  micromamba create -y -p "$PWD/$forge" -c conda-forge --override-channels $FORGE >artifacts/conda-forge.log 2>&1 \
    && ln -s "$(uname -m)-conda-linux-gnu/sysroot/lib64" $forge/old-glibc \
    && { [ "$slow" = no ] || ln -s python3 $forge/bin/pegasus-python; } \
    && echo "$FORGE" >$forge/complete \
    || { tail -n 5 artifacts/conda-forge.log >&2; echo "install.sh: they are not there, and their tests find none" >&2; }
fi

# llama.cpp has an environment of its own: its math library would constrain the others'.
llama=artifacts/tools/llama
if [ "$list" = no ] && [ "$slow" = yes ] && [ ! -e $llama/complete ] && command -v micromamba >/dev/null; then
  echo "Installing llama.cpp from conda-forge (log: artifacts/llama.log)" >&2
  rm -rf $llama
  micromamba create -y -p "$PWD/$llama" -c conda-forge --override-channels 'llama.cpp=*=cpu*' >artifacts/llama.log 2>&1 \
    && touch $llama/complete \
    || { tail -n 5 artifacts/llama.log >&2; echo "install.sh: llama.cpp was not installed" >&2; }
fi

# The servers and clients of the storage tests. They are not on PATH, where every agent would offer their schemes.
storage=artifacts/tools/storage
if [ "$list" = no ] && [ "$slow" = yes ] && [ ! -e $storage/complete ] && command -v micromamba >/dev/null; then
  echo "Installing rclone and XRootD from conda-forge (log: artifacts/storage.log)" >&2
  rm -rf $storage
  micromamba create -y -p "$PWD/$storage" -c conda-forge --override-channels rclone xrootd >artifacts/storage.log 2>&1 \
    && touch $storage/complete \
    || { tail -n 5 artifacts/storage.log >&2; echo "install.sh: rclone and XRootD were not installed" >&2; }
fi

# The systems that `./bench.sh activities` compares with. No test needs them.
if [ "$list" = no ] && [ "$peers" = yes ] && [ ! -e artifacts/peers/complete ] && command -v micromamba >/dev/null; then
  echo "Installing Ray, Parsl, Dask and Bluesky from conda-forge (log: artifacts/peers.log)" >&2
  mkdir -p artifacts
  rm -rf artifacts/peers
  micromamba create -y -p "$PWD/artifacts/peers" -c conda-forge --override-channels ray-core parsl distributed numpy \
    bluesky-base epics-base ophyd pyepics >artifacts/peers.log 2>&1 \
    && touch artifacts/peers/complete \
    || { tail -n 5 artifacts/peers.log >&2; echo "install.sh: the peers were not installed" >&2; }
fi

# Jupyter's proxy, through which a browser test opens the dashboard.
jupyter=artifacts/tools/jupyter
if [ "$list" = no ] && [ "$slow" = yes ] && [ ! -e $jupyter/complete ] && command -v micromamba >/dev/null; then
  echo "Installing jupyter-server-proxy from conda-forge (log: artifacts/jupyter.log)" >&2
  rm -rf $jupyter
  micromamba create -y -p "$PWD/$jupyter" -c conda-forge --override-channels jupyter-server-proxy >artifacts/jupyter.log 2>&1 \
    && touch $jupyter/complete \
    || { tail -n 5 artifacts/jupyter.log >&2; echo "install.sh: jupyter-server-proxy was not installed" >&2; }
fi

# An instrument and a model for the tutorial on services.
epics=artifacts/tools/epics
if [ "$list" = no ] && [ "$slow" = yes ] && [ ! -e $epics/complete ] && command -v micromamba >/dev/null; then
  echo "Installing EPICS, ophyd and scikit-learn from conda-forge (log: artifacts/epics.log)" >&2
  rm -rf $epics
  micromamba create -y -p "$PWD/$epics" -c conda-forge --override-channels epics-base ophyd pyepics scikit-learn >artifacts/epics.log 2>&1 \
    && ln -s "../epics/bin/linux-$(uname -m)/softIoc" $epics/bin/softIoc \
    && touch $epics/complete \
    || { tail -n 5 artifacts/epics.log >&2; echo "install.sh: EPICS was not installed" >&2; }
fi

# nats LINE [SUITE]: unpacks a broker. Tests run on the supported line, and upgrade to it from that of Debian 13.
nats() {
  mkdir -p artifacts
  NATS_SUITE=${2:-} scripts/install-nats.sh "artifacts/tools/nats-$1" >artifacts/nats.log 2>&1 \
    || { tail -n 5 artifacts/nats.log >&2; echo "install.sh: nats-server $1 was not installed; see artifacts/nats.log" >&2; }
}
if [ "$list" = no ] && { [ "$tests" = yes ] || [ "$broker" = yes ]; }; then nats 2.15; fi
if [ "$list" = no ] && [ "$slow" = yes ]; then nats 2.10 trixie; fi

# Root's end-to-end tests run as this account (scripts/as-user.sh). It has no password, and its shell serves their sshd.
if [ "$list" = no ] && [ "$tests" = yes ] && [ "$(id -u)" = 0 ] && ! getent passwd swarm-test >/dev/null; then
  echo "Creating the account swarm-test for the end-to-end tests (to remove it: userdel -r swarm-test)" >&2
  PATH="$PATH:/usr/sbin:/sbin" useradd --system --user-group --create-home --home-dir /var/lib/swarm-test \
    --shell /bin/bash --password '*' swarm-test
fi

# HTCondor's daemons are neither in Debian 12 nor in conda-forge. Only root can unpack them from Debian 13.
# Slurm 24.11 comes with them.
htcondor() {
  [ "$slow" = yes ] && [ "$(id -u)" = 0 ] || return 0
  mkdir -p artifacts
  scripts/install-htcondor.sh >artifacts/htcondor.log 2>&1 \
    || { tail -n 5 artifacts/htcondor.log >&2
         echo "install.sh: HTCondor and Slurm 24.11 were not installed; see artifacts/htcondor.log" >&2; }
}

unpacked() {
  [ "$tests" = yes ] || return 0
  mkdir -p artifacts
  local packages=vsftpd
  [ "$slow" = no ] || packages+=" lmod docker-registry"
  scripts/install-unpacked.sh artifacts/tools $packages >artifacts/unpacked.log 2>&1 \
    || { tail -n 5 artifacts/unpacked.log >&2; echo "install.sh: not unpacked: $packages" >&2; }
}

missing=()
for package in $(printf '%s\n' "${words[@]}" | sort -u); do
  has "$package" || missing+=("$package")
done
if [ "$list" = yes ]; then [ ${#missing[@]} -eq 0 ] || printf '%s\n' "${missing[@]}"; exit 0; fi
[ ${#missing[@]} -gt 0 ] || { htcondor; unpacked; exit 0; }

as_root=()
if [ "$(id -u)" != 0 ]; then as_root=(sudo -n); fi
if ! command -v apt-get >/dev/null || { [ ${#as_root[@]} -gt 0 ] && ! sudo -n true 2>/dev/null; }; then
  {
    echo "These packages are missing and may not be installed from here:"
    printf '  %s\n' "${missing[@]}"
    echo "Install them, then start again:"
    echo "  sudo $(printf %q "$PWD/scripts/apt-install.sh") ${missing[*]}"
  } >&2
  exit 2
fi

mkdir -p artifacts
log=$PWD/artifacts/install.log
echo "Installing ${missing[*]}; their services stay off (log: artifacts/install.log)" >&2
"${as_root[@]}" scripts/apt-install.sh "${missing[@]}" >>"$log" 2>&1 \
  || { tail -n 5 "$log" >&2; echo "install.sh: apt-get failed, see $log" >&2; exit 1; }

for package in "${missing[@]}"; do
  has "$package" || { echo "install.sh: $package was installed, but ${PROOF[$package]} is not there; see $log" >&2; exit 1; }
done
htcondor
unpacked
