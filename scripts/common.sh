# shellcheck shell=bash
# Sourced by the other scripts: they start in the repository's root, write
# progress to stderr, and share how packages are installed and trees built.

cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit

say() { printf '%s\n' "$*" >&2; }

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi
}

# The lines of these lists for which no package is installed. A line may name
# alternatives, as in "new-name | old-name".
missing_packages() {
  local installed line
  # Other builds of a package may provide it, as Node.js's own does with npm.
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package} ${Provides}\n' \
    2>/dev/null | sed -n 's/^installed //p' | tr -s ', ' '\n')
  cat "$@" | while read -r line; do
    grep -qxF "${line// | /$'\n'}" <<<"$installed" || echo "$line"
  done
}

# install_missing LIST...: quiet, and without root, when nothing is missing.
install_missing() {
  if ! command -v dpkg-query >/dev/null; then
    say "not a Debian system; install the equivalents of these packages:" \
      "$(cat "$@" | xargs)"
    return
  fi
  local missing
  mapfile -t missing < <(missing_packages "$@")
  [ "${#missing[@]}" -gt 0 ] || return 0
  say "installing: ${missing[*]}"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get update -q >&2 || return
  as_root env DEBIAN_FRONTEND=noninteractive apt-get satisfy -q -y \
    --no-install-recommends "${missing[@]}" >&2
}

# Linters that apt lacks, or has in versions that disagree, are pinned in
# scripts/linters and installed here.
linters=build/linters

install_linters() {
  install_missing scripts/packages/lint || return
  local stamp inputs=(
    scripts/linters/{requirements.txt,package{,-lock}.json,eslint.config.mjs})
  stamp=$(cat "${inputs[@]}" <(python3 --version) <(pwd) | sha256sum)
  [ "$stamp" != "$(cat "$linters/stamp" 2>/dev/null)" ] || return 0
  say "installing linters into $linters"
  rm -rf "$linters"
  mkdir -p "$linters" && cp "${inputs[@]}" "$linters" &&
    python3 -m venv "$linters/venv" >&2 &&
    "$linters/venv/bin/pip" install -q -r "$linters/requirements.txt" >&2 &&
    (cd "$linters" && npm ci --no-audit --no-fund --ignore-scripts >&2) &&
    echo "$stamp" >"$linters/stamp"
}

# configure DIR MESON_OPTION...: sets a build tree up once. The tests are
# found when meson runs, so it runs again after one came or went, which shows
# in the times of their folders.
configure() {
  local dir=$1
  shift
  if [ ! -f "$dir/build.ninja" ]; then
    meson setup "$dir" "$@" >&2
  elif [ -n "$(find tests -type d -newer "$dir/build.ninja")" ]; then
    meson setup --reconfigure "$dir" "$@" >&2
  fi
  # An upgraded package gives its headers old times, so Ninja misses them, while
  # Clang rejects a precompiled header that was built from others.
  find "$dir" -name '*.pch' ! -newermc /usr/include/pthread.h -delete
}

# A first build takes this many seconds of one core.
first_build_seconds=1320
# The largest unit takes the compiler so much memory.
compiler_kib=2600000

# Compilers list the headers that they read, so ccache need not preprocess each
# source first to learn them.
export CCACHE_DEPEND=1
# Without this, ccache ignores sources that use a precompiled header.
export CCACHE_SLOPPINESS=pch_defines,time_macros
# Huge pages spare the compiler most of its page faults.
compile=(env GLIBC_TUNABLES=glibc.malloc.hugetlb=1 meson compile)

# One for each core, as far as the memory goes. Ninja would start two more.
count_compilers() {
  local cores kib limit fit
  cores=$(nproc)
  kib=$(sed -n 's/^MemAvailable: *\([0-9]*\).*/\1/p' /proc/meminfo)
  limit=$(cat /sys/fs/cgroup/memory.max 2>/dev/null) || true
  if [[ $limit =~ ^[0-9]+$ ]] && ((limit / 1024 < kib)); then
    kib=$((limit / 1024))
  fi
  fit=$((kib / compiler_kib))
  echo $((fit < 1 ? 1 : fit < cores ? fit : cores))
}

build_release() {
  install_missing scripts/packages/build && configure build || return
  local jobs
  jobs=$(count_compilers)
  [ -x build/actors/praetor ] ||
    say "first build: at least $((first_build_seconds / 60 / jobs + 1))" \
      "minutes; parallel jobs: $jobs"
  "${compile[@]}" -C build -j "$jobs" praetor >&2
}

find_clang() {
  command -v clang++-22 || command -v clang++-19 || command -v clang++
}

# configure_clang DIR MESON_OPTION...: Clang compiles unoptimized code in half
# of GCC's time.
configure_clang() {
  local clang
  install_missing scripts/packages/build scripts/packages/dev || return
  clang=$(find_clang) || return
  CXX="ccache $clang" CXX_LD=lld configure "$@" -Ddebug=false -Doptimization=0
}

# build_dev TARGET...: builds these targets of the development tree.
build_dev() {
  mkdir -p build-dev
  local units
  units=$(scripts/dev.py units) || return
  # Meson must know every unit, so it runs again after one came or went.
  if [ -f build-dev/build.ninja ] &&
    [ "$units" != "$(cat build-dev/units 2>/dev/null)" ]; then
    meson setup --reconfigure build-dev >/dev/null || return
  fi
  configure_clang build-dev -Ddev=true || return
  echo "$units" >build-dev/units
  GLIBC_TUNABLES=glibc.malloc.hugetlb=1 \
    ninja -C build-dev -k 0 -j "$(count_compilers)" "$@" >&2
}

# build_portable ARCHITECTURE [TARGET...]
build_portable() {
  install_missing scripts/packages/build scripts/packages/portable || return
  GLIBC_TUNABLES=glibc.malloc.hugetlb=1 scripts/portable/build.py "$1" \
    "$(count_compilers)" "${@:2}"
}

# The one binary; the build directory follows the folder that declares it.
find_binary() {
  local path
  for path in build/praetor build/actors/praetor; do
    if [ -f "$path" ] && [ -x "$path" ]; then
      echo "$PWD/$path"
      return
    fi
  done
  say "failed to find the praetor binary in build/"
  return 1
}
