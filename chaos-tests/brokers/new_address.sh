#!/usr/bin/env bash
# A broker comes back at another address behind the same name, as a pod of a StatefulSet does: the others and clients find it there.
#
# Three brokers know each other by name; one is killed with -9, its name points elsewhere, and it starts there with its data. Then every
# line that was produced before and after comes back once. Needs root: names are given in a mount namespace of its own, so that the
# machine's /etc/hosts stays as it is. Usage: chaos-tests/run new-address; NO_BUILD=1 takes what is built already.

set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1
if [[ -z ${NEW_ADDRESS_INSIDE:-} ]]; then
  ((EUID == 0)) || { echo "needs root, to give names to addresses in a namespace of its own"; exit 2; }
  if [[ -z ${NO_BUILD:-} ]]; then
    for project in src/ClusterLog.Server src/ClusterLog.Cli; do
      dotnet build -c Release -v quiet --nologo "$project" || exit 1
    done
  fi
  NEW_ADDRESS_INSIDE=1 exec unshare --mount bash "${BASH_SOURCE[0]}"
fi

port=${PORT_BASE:-19400}
folder=$(mktemp -d)
declare -A brokers=()
before=127.0.0.12
after=127.0.0.22

main() {
  touch "$folder/hosts"
  mount --bind "$folder/hosts" /etc/hosts || exit 1
  name_second "$before"
  start 1 127.0.0.11
  start 2 "$before"
  start 3 127.0.0.13
  until_true "the topic being created" cli topic create moved --partitions 6 --replicas 3
  seq 1 2000 | cli produce moved || fail "the first lines were not produced"

  kill -9 "${brokers[2]}"
  name_second "$after"
  start 2 "$after"
  until_true "broker 2 being ready at $after" curl -fsS --max-time 5 "http://$after:$((port + 2))/health/ready"
  seq 2001 4000 | cli produce moved || fail "the last lines were not produced"
  cli consume moved --until end | sort -n | cmp - <(seq 1 4000) || fail "not every line came back once"
  echo "ok: broker 2 moved from $before to $after behind its name, and 4,000 lines came back, each once"
}

name_second() {
  printf '%s\n' "127.0.0.1 localhost" "127.0.0.11 b1.test" "$1 b2.test" "127.0.0.13 b3.test" >/etc/hosts
}

start() {
  local peer=$((port + 1))
  dotnet src/ClusterLog.Server/bin/Release/net10.0/clusterlog-server.dll run --broker-id "$1" --data-dir "$folder/$1" \
    --client-listen "$2:$port" --peer-listen "$2:$peer" --http-listen "$2:$((port + 2))" \
    --cluster "1=b1.test:$peer,2=b2.test:$peer,3=b3.test:$peer" --set "ClientAdvertised=b$1.test:$port" >>"$folder/$1.log" 2>&1 &
  brokers[$1]=$!
}

cli() {
  timeout 60 dotnet src/ClusterLog.Cli/bin/Release/net10.0/clusterlog.dll "$@" --bootstrap "b1.test:$port"
}

until_true() {
  local what=$1
  shift
  for _ in $(seq 60); do
    "$@" >"$folder/last" 2>&1 && return
    sleep 0.5
  done
  cat "$folder/last"
  fail "$what did not happen"
}

fail() {
  echo "FAILED: $1"
  tail -n 20 "$folder"/*.log
  exit 1
}

finish() {
  kill -9 "${brokers[@]}" 2>/dev/null
  wait 2>/dev/null
  umount /etc/hosts
  rm -rf "$folder"
}

trap finish EXIT
main
