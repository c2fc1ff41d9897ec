# shellcheck shell=bash
# Installs the programs that the checks need, from the system's packages, npm and conda-forge.

# shellcheck source=.ci/lib/report.sh
source "$(dirname "${BASH_SOURCE[0]}")/report.sh"

export DEBIAN_FRONTEND=noninteractive
python=python3
tools=$scratch/tools

# install_system_packages [PROGRAM:PACKAGE]...: what every run needs, and the package of each PROGRAM that is missing.
install_system_packages() {
  local pair missing=()
  for pair in curl:curl python3:python3 openssl:openssl ip:iproute2 kcat:kcat "$@"; do
    command -v "${pair%:*}" >/dev/null || missing+=("${pair#*:}")
  done
  find_python || missing+=(python3-msgpack)
  "$python" -c 'import lz4.block, zstandard, snappy, brotli' 2>/dev/null \
    || missing+=(python3-lz4 python3-zstandard python3-snappy python3-brotli)
  ((${#missing[@]})) || return 0

  if ! { as_root apt-get -q update && as_root apt-get -qy install --no-install-recommends "${missing[@]}"; } \
    >"$scratch/apt.log" 2>&1; then
    tail -n 5 "$scratch/apt.log"
    fail "the installation of ${missing[*]}" failed
  fi

  find_python
}

# The system's Python has what the system's packages bring; another may come first on the path.
find_python() {
  for python in /usr/bin/python3 python3; do
    "$python" -c 'import msgpack' 2>/dev/null && return
  done
  return 1
}

as_root() {
  local sudo=()
  ((EUID == 0)) || sudo=(sudo -n)
  timeout 600 "${sudo[@]}" "$@"
}

install_npm_packages() {
  local folder
  for folder in "$@"; do
    step "npm ci in $folder" 600 npm ci --prefix "$folder" --no-audit --no-fund
  done
}

# install_environment NAME PACKAGE...: into $tools/NAME. Without micromamba, the checks use the machine's own programs.
install_environment() {
  command -v micromamba >/dev/null || return 0
  step "the installation of ${*:2}" 1800 micromamba create -y -p "$tools/$1" -c conda-forge "${@:2}"
}

# conda-forge's Prometheus lacks promtool. Debian's package is only unpacked, because installing it starts a server.
install_promtool() {
  command -v promtool >/dev/null && return
  mkdir -p "$1" "$scratch/promtool"
  if ! (
    cd "$scratch/promtool" || exit
    download_promtool || { as_root apt-get -q update && download_promtool; } || exit
    dpkg-deb --extract ./*.deb . && cp usr/bin/promtool "$1"
  ) >"$scratch/promtool.log" 2>&1; then
    tail -n 5 "$scratch/promtool.log"
    fail "the installation of promtool" failed
  fi
}

# Newer distributions give it a package of its own.
download_promtool() {
  timeout 600 apt-get download promtool || timeout 600 apt-get download prometheus
}
