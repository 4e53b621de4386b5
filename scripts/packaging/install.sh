#!/bin/sh
# Installs the unpacked tarball into /usr/local, or upgrades an installation.
# Existing configuration and data are preserved.
set -eu
umask 022

if [ $# != 0 ] || [ "$(id -u)" != 0 ]; then
  echo "usage: run $0 as root, without arguments" >&2
  exit 2
fi
# This unit would hide the package's, and run its data with other settings.
if [ -f /usr/bin/praetor ] && [ ! -L /usr/bin/praetor ]; then
  echo "a package has installed /usr/bin/praetor; upgrade or remove it" >&2
  exit 1
fi
cd -P "$(dirname "$0")/../.."
prefix=$(readlink -f /usr/local)
config=$prefix/etc/praetor.d
# A tarball for another architecture must not replace a working installation.
bin/praetor version >/dev/null

if [ "$PWD" != "$prefix" ]; then
  # A full disk must stop the upgrade while the installed files are complete.
  needed=$(du -sk . | cut -f1)
  if [ "$(df -k --output=avail "$prefix" | tail -n 1)" -lt "$needed" ]; then
    echo "$prefix needs $needed KiB of free space" >&2
    exit 1
  fi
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
