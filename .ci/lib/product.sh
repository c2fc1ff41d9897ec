# shellcheck shell=bash
# Builds the product and earlier releases, and runs scenarios and the simulator on those builds.

# shellcheck source=.ci/lib/tools.sh
source "$(dirname "${BASH_SOURCE[0]}")/tools.sh"

export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1 AWS_EC2_METADATA_DISABLED=true
export NO_BUILD=1 RELEASES_DIR=$scratch/releases
port_base=${CLUSTERLOG_CI_PORT_BASE:-9400}
precompiled=$scratch/precompiled

# Most processes here are short-lived, and by default spend up to half of their CPU time in the JIT. Without profiling,
# without W^X, and with only the hottest methods optimized (4,096 calls), they need a fifth less.
runtime_settings=(DOTNET_TieredPGO=0 DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=0x1000)

# The simulator computes for minutes, so profiling pays. It allocates much, and each GC stops all its threads.
simulator_settings=(DOTNET_TieredCompilation=1 DOTNET_TieredPGO=1 DOTNET_TC_CallCountThreshold=0x100
  DOTNET_GCgen0size=0x8000000)

# The one build that tests, scenarios, packages and the site all use.
build() {
  # The compiler gains only from the first of the runtime settings.
  export DOTNET_TieredPGO=0
  step "the restore" 900 dotnet restore --locked-mode -p:CheckedBuild=true || return
  step "the build" 2400 dotnet build -c Release -p:CheckedBuild=true --no-restore -warnaserror -v quiet || return
  export "${runtime_settings[@]}"
}

# Runs a command as users do, without this script's runtime settings.
with_default_runtime() {
  (unset "${runtime_settings[@]%%=*}" && "$@")
}

precompile() {
  step "the precompilation" 2400 .ci/precompile "$precompiled"
}

use_precompiled() {
  await_job precompile && export CLUSTERLOG_TOOLS=$precompiled
}

# build_releases VERSION...
build_releases() {
  check "release $* builds" env -u DOTNET_TC_CallCountThreshold \
    timeout 3600 "$python" chaos-tests/harness/versions.py "$@"
}

# scenario SECONDS PORT_OFFSET NAME [OPTION]...: the offset keeps scenarios that run side by side apart.
scenario() {
  PORT_BASE=$((port_base + $2)) timeout "$1" "$python" chaos-tests/run "${@:3}"
}

# check_chaos NAME SECONDS PORT_OFFSET VERB [OPTION]...: the faults are random, so a violation can be explained only
# from this run's report, which is kept.
check_chaos() {
  local report=$scratch/$4 kept
  check "$1" scenario "${@:2}" --report "$report" && return
  kept=$(mktemp -d) && mv "$report" "$kept" && note "The report of the chaos run is kept in $kept/$4"
}

# check_swarm NAME SECONDS PORT_OFFSET [OPTION]...
check_swarm() {
  check_chaos "$1" "$2" "$3" swarm --server "$precompiled/ClusterLog.PowerLoss.dll" "${@:4}"
}

# upgrade VERSION KIND PORT_OFFSET
upgrade() {
  local python=$python commit
  [[ ! -d $tools/gateways ]] || python=$tools/gateways/bin/python
  commit=$(awk -v version="$1" '$1 == version { print $2 }' chaos-tests/releases)
  check "a rolling upgrade from $1 ($2) loses nothing, and that release's clients keep working" \
    scenario 1200 "$3" rolling-upgrade --from "$commit" --only "$2"
}

held_upgrade() {
  local python=$python
  [[ ! -d $tools/gateways ]] || python=$tools/gateways/bin/python
  check "an upgrade with a hold can be rolled back on all brokers, and loses nothing" scenario 900 200 held-upgrade
  check "small batches that a held upgrade has stored open after a rollback" scenario 900 200 scattered-rollback
}

simulator() {
  timeout 14400 dotnet tests/ClusterLog.Simulation/bin/Release/net10.0/ClusterLog.Simulation.dll "$@"
}

# check_seeds NAME OPTION...: a failure's replay command is repeated in the result.
check_seeds() {
  local -x "${simulator_settings[@]}"
  check "$1" simulator run "${@:2}" && return
  local line
  grep -aw replay "$scratch/check.log" | head -n 5 | while IFS= read -r line; do
    note "$line"
  done
}
