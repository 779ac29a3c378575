#!/usr/bin/env bash
# Runs shell commands as root of a private Debian host that has no packages, with the real apt, dpkg and service helpers.
# The host is a user and mount namespace, so this machine does not change. Only the running init system is a stand-in: it
# appends each request to the file 'requests' in the current folder.
#
#   tests/apt-host.sh systemd|sysv COMMANDS       the commands can use the functions below
set -euo pipefail
shopt -s nullglob
[ "$1" = --inside ] || exec unshare --map-root-user --mount "$0" --inside "$@"
export work=$PWD PATH=/usr/sbin:/usr/bin:/sbin:/bin

# package NAME VERSION [FIELD]: offers a package with a service, a socket, a timer, a user's unit and a SysV script. Its
# scripts make the calls that debhelper generates, after those in $POSTINST. $PREPARE can add files.
package() {
  local tree=$work/trees/$1-$2 unit
  mkdir -p "$tree"/{DEBIAN,etc/init.d,lib/systemd/{system,user}}
  printf '%s\n' "Package: $1" "Version: $2" "Architecture: all" "Maintainer: none" "Description: none" "${@:3}" \
    >"$tree/DEBIAN/control"
  for unit in system/"$1".{service,socket,timer} "user/$1.socket"; do
    printf '[Install]\nWantedBy=default.target\n' >"$tree/lib/systemd/$unit"
  done
  printf '%s\n' '#!/bin/sh' '### BEGIN INIT INFO' '# Default-Start: 2' '# Default-Stop: 0' '### END INIT INFO' \
    "echo \$1 $1 >>'$work/requests'" >"$tree/etc/init.d/$1"
  echo "/etc/init.d/$1" >"$tree/DEBIAN/conffiles"
  printf '#!/bin/sh\n%s\n' "[ ! -e /etc/init.d/$1 ] || chmod +x /etc/init.d/$1" >"$tree/DEBIAN/preinst"
  printf '#!/bin/sh\n%s\n' "[ \$1 != remove ] || chmod -x /etc/init.d/$1" >"$tree/DEBIAN/postrm"
  printf '#!/bin/sh\n%s\n' "invoke-rc.d --skip-systemd-native $1 stop" >"$tree/DEBIAN/prerm"
  cat >"$tree/DEBIAN/postinst" <<END
#!/bin/sh -e
${POSTINST:-}
action=start; [ -z "\$2" ] || action=restart
update-rc.d $1 defaults
invoke-rc.d --skip-systemd-native $1 \$action
for unit in $1.service $1.socket $1.timer '--user $1.socket'; do
  if deb-systemd-helper --quiet was-enabled \$unit; then deb-systemd-helper enable \$unit
  else deb-systemd-helper update-state \$unit; fi
done
[ ! -d /run/systemd/system ] || deb-systemd-invoke \$action $1.service $1.socket $1.timer
END
  (cd "$tree" && eval "${PREPARE:-}")
  chmod 755 "$tree"/DEBIAN/{.,p*} "$tree/etc/init.d/$1"
  dpkg-deb -Znone --build "$tree" "$tree.deb"
  printf '%s\n' "$(<"$tree/DEBIAN/control")" "Filename: ./$1-$2.deb" "Size: $(stat -c %s "$tree.deb")" \
    "SHA256: $(sha256sum <"$tree.deb" | cut -d ' ' -f 1)" "" >>"$work/trees/Packages"
  apt-get update
}

# Prints the links that start something at the next boot.
enabled() { find /etc/rc?.d /etc/systemd -type l ! -name 'K*' ! -lname /dev/null -printf '%P\n' | sed 's#/.*/#/#' | sort; }

mkdir -p etc/{apt/{apt.conf.d,preferences.d},systemd} sbin trees
cp -a /etc/{alternatives,passwd,group} etc 2>/dev/null || true
cp "$(command -v ldconfig)" "$(command -v start-stop-daemon)" /usr/sbin/{invoke-rc.d,update-rc.d,service} sbin
mount --bind etc /etc
mount --bind sbin /usr/sbin
for folder in /lib/systemd /run /var/{cache,log} /var/lib/{apt,dpkg,systemd}; do mount -t tmpfs none "$folder"; done
mkdir -p /var/{cache,log}/apt /var/lib/dpkg/{info,updates}
touch /var/lib/dpkg/status /lib/systemd/systemd /usr/sbin/init requests
[ "$2" = sysv ] || mkdir -p /run/systemd/system
echo "deb [trusted=yes] copy:$work/trees ./" >/etc/apt/sources.list
echo 'APT::Sandbox::User "root"; Dpkg::Use-Pty "false";' >/etc/apt/apt.conf

printf '#!/bin/sh\necho N 2\n' >/usr/sbin/runlevel
cat >/usr/sbin/systemctl <<'END'
#!/bin/bash
for word; do [[ $word == -* ]] || words+=("$word"); done
case ${words[0]} in
  is-enabled) compgen -G "/etc/systemd/system/*.wants/${words[1]}" >/dev/null && echo enabled ;;
  is-active) exit 3 ;;
  preset | enable | disable) exec /usr/bin/systemctl --root=/ "$@" ;;
  start | stop | *restart) echo "${words[*]}" >>"$work/requests" ;;
esac
END
chmod +x /usr/sbin/{runlevel,systemctl}

eval "$3"
