#!/bin/sh
# The entry point of the image with a shell. It accepts the arguments and the
# variables of Consul's image (docs/reference/platforms.md). The agent itself
# reads the *_LOCAL_CONFIG and *_INTERFACE variables and reaps orphans as PID 1,
# so this script needs no writable file system and no init process.
set -euf

export PRAETOR_DATA_DIR="${CONSUL_DATA_DIR:-${PRAETOR_DATA_DIR-/consul/data}}"
PRAETOR_CONFIG_DIR=${CONSUL_CONFIG_DIR:-${PRAETOR_CONFIG_DIR-/consul/config}}
export PRAETOR_CONFIG_DIR
data_dir=$PRAETOR_DATA_DIR

case ${1:-} in
agent)
  shift
  # shellcheck disable=SC2086  # these variables hold whole flags, or nothing
  set -- praetor agent ${CONSUL_BIND:-} ${CONSUL_CLIENT:-} "$@"
  ;;
consul)
  # This form names its own directories. A default would override the data_dir
  # of its configuration files.
  [ "${2:-}" != agent ] || unset PRAETOR_CONFIG_DIR PRAETOR_DATA_DIR
  ;;
praetor) ;;
'' | -*) set -- praetor "$@" ;;
*)
  # BusyBox also has `watch` and `login`, so our commands take precedence.
  if command -v "$1" >/dev/null && ! praetor help "$1" >/dev/null 2>&1; then
    exec "$@"
  fi
  set -- praetor "$@"
  ;;
esac

# Changing the user unasked would lock the agent out of mounts that root owns.
if [ -z "${CONSUL_UID:-}${CONSUL_GID:-}" ] || [ "$(id -u)" != 0 ] ||
  [ -n "${CONSUL_DISABLE_PERM_MGMT+set}" ]; then
  exec "$@"
fi

user=${CONSUL_UID:-100}
group=${CONSUL_GID:-1000}
if [ -n "$data_dir" ]; then
  mkdir -p "$data_dir"
  find "$data_dir/" ! -user "$user" -exec chown -h "$user:$group" {} +
fi
set -- -- "$@"
if [ -n "${CONSUL_ALLOW_PRIVILEGED_PORTS+set}" ]; then
  set -- --inh-caps=+net_bind_service --ambient-caps=+net_bind_service "$@"
fi
# The path bypasses BusyBox's own setpriv, which cannot change the user.
exec /bin/setpriv --reuid="$user" --regid="$group" --clear-groups "$@"
