#!/bin/sh
# Installs the unpacked tarball into /usr/local, or upgrades an installation.
# Existing configuration and data are preserved.
set -eu
umask 022

if [ $# != 0 ] || [ "$(id -u)" != 0 ]; then
  echo "usage: run $0 as root, without arguments" >&2
  exit 2
fi
cd -P "$(dirname "$0")/../.."
prefix=$(readlink -f /usr/local)
config=$prefix/etc/praetor.d
# A tarball for another architecture must not replace a working installation.
bin/praetor version >/dev/null

if [ "$PWD" != "$prefix" ]; then
  # Libraries that are no longer bundled would hide those of the system.
  rm -rf "$prefix/lib/praetor" "$prefix/share/doc/praetor"
  # Unlike cp, tar replaces a running program and can follow linked directories.
  tar -cf - --mode=go=rX bin lib share | tar -xf - -C "$prefix" \
    --no-same-owner --no-overwrite-dir --keep-directory-symlink
fi

getent group praetor >/dev/null || groupadd --system praetor
getent passwd praetor >/dev/null || useradd --system --gid praetor \
  --home-dir /var/lib/praetor --shell /usr/sbin/nologin praetor
if [ -z "$(ls -A "$config" 2>/dev/null)" ]; then
  # Settings may hold keys and tokens.
  install -d -g praetor -m 0750 "$config"
  install -m 0644 etc/praetor.d/praetor.hcl "$config"
fi
for directory in /var/lib/praetor /var/backups/praetor; do
  [ -e $directory ] || install -d -o praetor -g praetor -m 0750 $directory
done

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload
  if systemctl is-active --quiet praetor.service; then
    systemctl restart praetor.service
  fi
fi
echo "Installed $prefix/bin/praetor. Its configuration is in $config."
