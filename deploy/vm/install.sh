#!/usr/bin/env bash
# Installs a broker on a machine with systemd, upgrades it, or takes it off. Run as root; running it again does no harm.
#
#   install.sh BUILD         installs the published build in the folder BUILD, or upgrades to it and waits until it is ready
#   install.sh --hold BUILD  the same with Upgrade.Hold: you can go back until "clusterlog cluster upgrade finalize"
#   install.sh --secrets DIR installs or renews the files in DIR, the folder "broker" that deploy/create-secrets writes
#   install.sh --uninstall   removes the program and the service; configuration and data stay
#
# A build is made by: deploy/publish out/clusterlog
# The way back is an upgrade to the build before, which stays in /opt/clusterlog/builds.

set -euo pipefail

user=clusterlog
program=/opt/clusterlog
config=/etc/clusterlog/broker.json
secrets=/etc/clusterlog/secrets
data=/var/lib/clusterlog
unit=/etc/systemd/system/clusterlog.service
hold=$unit.d/upgrade-hold.conf
commands=(clusterlog clusterlog-server)
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)

main() {
  ((EUID == 0)) || fail "run it as root"
  case ${1-} in
    --secrets) install_secrets "${2-}" ;;
    --hold) install_build "${2:?--hold needs the folder of a build}" hold ;;
    --uninstall) uninstall ;;
    '' | -*) sed -n '2,7s/^# \{0,1\}//p' "${BASH_SOURCE[0]}" >&2; exit 2 ;;
    *) install_build "$1" ;;
  esac
}

install_build() {
  local build
  build=$(cd "$1" 2>/dev/null && pwd) || fail "there is no folder $1"
  [[ -f $build/clusterlog-server.dll && -f $build/clusterlog ]] || fail "$build is no build of both the server and the command line"
  "$build/clusterlog-server" --version >/dev/null || fail "the server does not run here: was it built for this platform?"

  make_places
  local kept
  kept=$program/builds/$(name_of "$build")
  keep "$build" "$kept"
  if [[ -e $config ]]; then
    check_configuration "$kept"
  else
    install -m 0640 -o root -g "$user" "$here/broker.json" "$config"
    set_join_token
    [[ -d $secrets ]] || echo "the broker needs certificates and keys: run deploy/create-secrets, then $0 --secrets DIR"
  fi

  set_hold "$kept" "${2-}"
  local before
  before=$(readlink "$program/current" || true)
  link "$kept" "$program/current"
  install -m 0644 "$here/clusterlog.service" "$unit"
  for command in "${commands[@]}"; do
    link "$program/current/$command" "/usr/local/bin/$command"
  done
  systemctl daemon-reload
  [[ $kept == "$before" ]] || forget_builds_but "$kept" "$before"
  start_anew "$kept" "$before"
}

# set_hold BUILD [hold]: a hold stays until a build comes that would refuse the setting, as 0.3.0 does.
set_hold() {
  if ! CLUSTERLOG__Upgrade__Hold=true "$1/clusterlog-server" run --config "$config" --print-config &>/dev/null; then
    [[ -z $2 ]] || fail "nothing was changed: this build does not take Upgrade.Hold with $config"
    rm -f "$hold"
  elif [[ -n $2 ]]; then
    install -d -m 0755 "$(dirname "$hold")"
    printf '[Service]\nEnvironment=CLUSTERLOG__Upgrade__Hold=true\n' >"$hold"
  fi
}

install_secrets() {
  local file files=("$1"/{ca.crt,broker.crt,broker.key,master.key,admin.password})
  for file in "${files[@]}"; do
    [[ -s $file ]] || fail "$file is missing or empty; deploy/create-secrets creates it"
  done
  [[ ! -e $secrets/master.key ]] || cmp -s "$1/master.key" "$secrets/master.key" \
    || fail "nothing was changed: $secrets/master.key differs, and the data cannot be read without it"
  if [[ -e $1/join.token ]]; then
    # These characters need no escaping in JSON.
    [[ $(<"$1/join.token") =~ ^[A-Za-z0-9+/=._-]{16,512}$ ]] \
      || fail "nothing was changed: $1/join.token must have 16 to 512 letters, digits or +/=._-"
    files+=("$1/join.token")
  fi

  make_places
  install -d -m 0750 -o root -g "$user" "$secrets"
  install -C -m 0640 -o root -g "$user" "${files[@]}" "$secrets"
  echo "installed the secrets in $secrets"
  set_join_token
}

# Fills in an empty JoinToken. An environment variable would override a token that the operator has set, and commands that are
# run by hand with this configuration would not see it. Only builtins handle the token, which keeps it out of the process list.
set_join_token() {
  [[ -e $config && -s $secrets/join.token ]] || return 0
  local text token file empty='"JoinToken": ""'
  text=$(<"$config")
  token=$(<"$secrets/join.token")
  [[ $text == *"$empty"* ]] || return 0

  file=$(realpath "$config")
  install -m 0640 -g "$user" /dev/null "$file.new"
  printf '%s"JoinToken": "%s"%s\n' "${text%%"$empty"*}" "$token" "${text#*"$empty"}" >"$file.new"
  mv "$file.new" "$file"
  echo "set JoinToken in $config; a running broker uses it after a restart"
}

make_places() {
  id "$user" >/dev/null 2>&1 || useradd --system --user-group --home-dir "$data" --no-create-home --shell /usr/sbin/nologin "$user"
  install -d -m 0755 "$program" "$program/builds"
  install -d -m 0750 -o root -g "$user" "$(dirname "$config")"
  install -d -m 0750 -o "$user" -g "$user" "$data"
}

# The version, and what tells two builds of one version apart.
name_of() {
  local content
  content=$(cd "$1" && find . -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum)
  echo "$("$1/clusterlog-server" --version | cut -d+ -f1)-${content:0:12}"
}

# Copies a build under another name first: one that was copied half is never taken for whole.
keep() {
  [[ ! -d $2 ]] || return 0
  rm -rf "$2.part"
  cp -r "$1" "$2.part"
  chown -R root:root "$2.part"
  chmod -R u=rwX,go=rX "$2.part"
  mv "$2.part" "$2"
}

# By the new build, before anything is stopped.
check_configuration() {
  runuser -u "$user" -- "$1/clusterlog-server" run --config "$config" --print-config >/dev/null \
    || fail "nothing was changed: the new build does not take $config"
}

link() {
  ln -sfn "$1" "$2.new"
  mv -T "$2.new" "$2"
}

forget_builds_but() {
  local build
  for build in "$program"/builds/*; do
    [[ $build == "$1" || $build == "$2" ]] || rm -rf "$build"
  done
}

start_anew() {
  if ! systemctl is-active --quiet clusterlog.service; then
    echo "installed $(basename "$1"). Edit $config, then: systemctl enable --now clusterlog"
  elif [[ $1 == "$2" ]]; then
    echo "$(basename "$1") runs already"
  else
    systemctl restart clusterlog.service
    wait_until_ready
    echo "$(basename "$1") is ready${2:+; the way back: $0 $2}"
  fi
}

wait_until_ready() {
  local answer
  until answer=$("$program/current/clusterlog-server" health --config "$config" 2>&1); do
    systemctl is-failed --quiet clusterlog.service && fail "the service has failed: journalctl -u clusterlog"
    ((SECONDS < 900)) || fail "not ready after 15 minutes: $answer"
    sleep 1
  done
}

uninstall() {
  if [[ -e $unit ]]; then
    systemctl disable --now --quiet clusterlog.service
    rm -f "$unit" "$hold"
    systemctl daemon-reload
  fi

  local command
  for command in "${commands[@]}"; do
    rm -f "/usr/local/bin/$command"
  done
  rm -rf "$program"
  echo "removed. $config, $data and the user $user are left."
}

fail() {
  echo "install.sh: $*" >&2
  exit 1
}

main "$@"
