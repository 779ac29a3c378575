#!/usr/bin/env bash
# Installs Debian packages, and starts, stops, enables and disables no service. It needs root. Every script of this
# repository installs through it.
#
#   scripts/apt-install.sh PACKAGE...
#
# Before dpkg unpacks anything, each new service is recorded as one that the administrator has disabled. It therefore
# stays off after an interruption and 'dpkg --configure -a', and after later upgrades. While dpkg runs, the packages'
# scripts find this file under the names of the service tools. The host's own tools and policy-rc.d are never replaced,
# so there is nothing to restore.
set -euo pipefail
shopt -s nullglob

TOOLS=(deb-systemd-helper deb-systemd-invoke invoke-rc.d service start-stop-daemon systemctl update-rc.d)

# as_tool NAME ARGUMENT...: drops a request that changes a service, and gives any other to the real tool.
as_tool() {
  local word
  for word in "${@:2}"; do
    case $1:$word in
      # This helper enables nothing that is recorded as disabled, and keeps the links of the host's services current.
      deb-systemd-helper:enable) ;;
      *:start | *:stop | *:*restart | *:reload | *:force-* | *:kill | *:enable | *:reenable | *:disable | *:mask \
        | *:preset | *:preset-all | *:add-wants | *:defaults | *:remove | *:purge | *:--start | *:--stop | *:-[SK])
        echo "apt-install.sh: skipped '$*'" >&2
        return ;;
    esac
  done
  PATH=${PATH//"$SWARM_APT_TOOLS:"/} exec env -u SYSTEMD_OFFLINE "$@"
}

starts_at_boot() { [ -x "/etc/init.d/$1" ] && compgen -G "/etc/rc[S2-5].d/S[0-9][0-9]$1" >/dev/null; }

# disable_unit system|user UNIT: deb-systemd-helper leaves a unit disabled if a link in its record is missing.
disable_unit() {
  local record=/var/lib/systemd/deb-systemd-helper-enabled/$2.dsh-also link
  [ "$1" = system ] || record=${record/-helper/-user-helper}
  if [ -e "/lib/systemd/$1/$2" ] || [ -e "/usr/lib/systemd/$1/$2" ] || starts_at_boot "${2%.service}"; then return; fi

  # A package that was removed but not purged has left its links.
  if [ -f "$record" ] && [ ! -f "/etc/systemd/$1/$2" ]; then
    while read -r link; do [ -e "$link" ] || rm -f "$link"; done <"$record"
  fi
  mkdir -p "${record%/*}"
  echo "/etc/systemd/$1/disabled.wants/$2" >"$record"
}

# disable_script ARCHIVE NAME: update-rc.d keeps the links that a SysV script already has.
disable_script() {
  local levels level
  [ ! -x "/etc/init.d/$2" ] || return 0
  levels=$(dpkg-deb --fsys-tarfile "$1" | tar -xO "./etc/init.d/$2" | sed -En 's/^# *Default-St(art|op)://p')
  rm -f /etc/rc?.d/[SK][0-9][0-9]"$2"
  for level in $levels; do
    mkdir -p "/etc/rc$level.d"
    ln -sf "../init.d/$2" "/etc/rc$level.d/K01$2"
  done
}

# mask_link ARCHIVE PATH: a link that a package ships in a target's folder cannot be disabled, only overridden. The links
# of systemd itself, and of an upgrade, are part of how the host boots.
mask_link() {
  local status
  status=$(dpkg-query -Wf '${db:Status-Status}' "$(dpkg-deb --field "$1" Package)" 2>/dev/null || true)
  if [ ! -e /lib/systemd/systemd ] || [ "$status" = installed ] || [ -L "/etc/systemd/$2" ]; then return; fi
  mkdir -p "/etc/systemd/${2%/*}"
  ln -s /dev/null "/etc/systemd/$2"
  echo "apt-install.sh: ${2##*/} stays off until you remove /etc/systemd/$2" >&2
}

# apt writes the paths of the archives that it is about to unpack to this hook.
disable_new_services() {
  local archive paths path
  while read -r archive; do
    paths=$(dpkg-deb --fsys-tarfile "$archive" | tar -t | sed -En 's#^\./(usr/)?lib/systemd/(.*[^/])$#\2#p; s#^\./etc/(init\.d/.)#\1#p')
    while read -r path; do
      case $path in
        init.d/*) disable_script "$archive" "${path#*/}" ;;
        system/*.target.wants/* | user/*.target.wants/*) mask_link "$archive" "$path" ;;
        */*/*) ;;
        system/* | user/*) disable_unit "${path%/*}" "${path#*/}" ;;
      esac
    done <<<"$paths"
  done
}

install_packages() {
  local tool path=/usr/sbin:/usr/bin:/sbin:/bin status=0
  SWARM_APT_TOOLS=$(mktemp -d)
  for tool in "${TOOLS[@]}" disable-new-services; do ln -s "$(readlink -f "$0")" "$SWARM_APT_TOOLS/$tool"; done
  eval "$(apt-config shell path DPkg::Path)"

  # SYSTEMD_OFFLINE stops a script that calls systemctl by its full path. needrestart is a hook that restarts services.
  export SWARM_APT_TOOLS DEBIAN_FRONTEND=noninteractive SYSTEMD_OFFLINE=1 NEEDRESTART_SUSPEND=1
  local apt=(apt-get -y -o DPkg::Lock::Timeout=300)
  local install=("${apt[@]}" install --no-install-recommends --no-upgrade --no-remove -o "DPkg::Path=$SWARM_APT_TOOLS:$path"
    -o "DPkg::Pre-Install-Pkgs::=\"\$SWARM_APT_TOOLS/disable-new-services\"" "$@")

  # A fresh machine has no package lists, and old lists can name files that are gone.
  "${install[@]}" || { "${apt[@]}" update && "${install[@]}"; } || status=$?

  # This is no trap, because dpkg can outlive a script that is killed, and then still needs the tools.
  rm -r "$SWARM_APT_TOOLS"
  return $status
}

if [ "${0##*/}" = disable-new-services ]; then
  disable_new_services
elif [[ " ${TOOLS[*]} " == *" ${0##*/} "* ]]; then
  as_tool "${0##*/}" "$@"
elif [[ $# -eq 0 || $1 == -* || $(id -u) != 0 ]]; then
  sed -n '2,5s/^# \{0,1\}//p' "$0" >&2
  exit 2
else
  install_packages "$@"
fi
