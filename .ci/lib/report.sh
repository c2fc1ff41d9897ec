# shellcheck shell=bash
# Runs checks, counts their results and times the stages. The sourcing script ends with the line
# "N passed, M failed, K skipped", and its exit code is 0 only if something passed and nothing failed.

set -uo pipefail
exec </dev/null
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1

passed=0
failed=0
skipped=0
scratch=$(mktemp -d)
results=$scratch/results
declare -A background=()
trap finish EXIT
trap 'fail "the run" "was interrupted"; exit 1' INT TERM

# stage FUNCTION: runs a group of checks, and records its time.
stage() {
  local began=$SECONDS code
  printf '\n== %s (at %d s)\n' "$1" "$SECONDS"
  "$1"
  code=$?
  printf '%-24s %5d s\n' "$1" $((SECONDS - began)) >>"$results.times"
  return $code
}

# check_stage_names "STAGE..." [NAME]...: fails unless every name is one of the stages.
check_stage_names() {
  local name
  for name in "${@:2}"; do
    [[ " $1 " == *" $name "* ]] || fail "$name" "is none of these stages: $1"
  done
  ((failed == 0))
}

# step NAME SECONDS COMMAND...: something that the checks need. Its failure counts, but its success is no test.
step() {
  local name=$1
  shift
  if ! timeout "$@" >"$scratch/step.log" 2>&1; then
    tail -n 60 "$scratch/step.log"
    fail "$name" failed
    return 1
  fi
}

# check NAME COMMAND...: exit code 77 means that this machine lacks something, which the last line of output names.
check() {
  local name=$1 began=$SECONDS code
  shift
  "$@" >"$scratch/check.log" 2>&1
  code=$?
  if ((code == 0)); then
    passed=$((passed + 1))
    echo "passed: $name ($((SECONDS - began)) s)"
  elif ((code == 77)); then
    skip "$name" "$(tail -n 1 "$scratch/check.log")"
  else
    tail -c 4000 "$scratch/check.log"
    fail "$name" "ended with exit code $code after $((SECONDS - began)) s"
    return 1
  fi
}

# suite NAME COMMAND...: runs something that ends with "N passed, M failed, K skipped", and adds up its counts.
suite() {
  local name=$1 code counts='^([0-9]+) passed, ([0-9]+) failed, ([0-9]+) skipped$'
  shift
  "$@" >"$scratch/suite.log" 2>&1
  code=$?
  if [[ ! $(tail -n 1 "$scratch/suite.log") =~ $counts ]] || ((code != 0 && BASH_REMATCH[2] == 0)); then
    tail -n 60 "$scratch/suite.log"
    fail "$name" "ended with exit code $code, without counting its checks"
    return 1
  fi

  add_counts "${BASH_REMATCH[@]:1}"
  sed '$d' "$scratch/suite.log"
  grep -aE '^(FAILED|skipped):' "$scratch/suite.log" >>"$results.notes"
  return $code
}

# add_counts PASSED FAILED SKIPPED
add_counts() {
  passed=$((passed + $1))
  failed=$((failed + $2))
  skipped=$((skipped + $3))
}

skip() {
  skipped=$((skipped + 1))
  note "skipped: $1: $2"
}

fail() {
  failed=$((failed + 1))
  note "FAILED: $1: $2"
}

# Prints a line, and repeats it in the result, because a CI service may keep only the end of the output.
note() {
  echo "$1" | tee -a "$results.notes"
}

# start_job FUNCTION [NICENESS]: runs a stage in the background, with counts and files of its own.
start_job() {
  run_job "$1" "${2:-0}" >"$scratch/$1.log" 2>&1 &
  background[$1]=$!
}

run_job() {
  local passed=0 failed=0 skipped=0 scratch=$scratch/$1 job=$BASHPID
  mkdir "$scratch"
  renice -n "$2" -p "$job" >/dev/null
  stage "$1"
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0))
}

# Waits for a job, prints its log and adds up its counts. Returns 0 if nothing in it failed.
await_job() {
  wait "${background[$1]}"
  local code=$?
  unset "background[$1]"
  suite "$1" cat "$scratch/$1.log"
  return $code
}

# Ends a process and its descendants.
end_process() {
  local child children
  children=$(cat /proc/"$1"/task/*/children 2>/dev/null)
  kill -TERM "$1" 2>/dev/null
  for child in $children; do
    end_process "$child"
  done
}

finish() {
  trap - EXIT
  local job
  for job in "${background[@]}"; do
    end_process "$job"
  done
  if [[ -e $results.times ]]; then
    printf '\n== result (at %d s; stages in the background overlap the others)\n' "$SECONDS"
    cat "$results.times"
  fi

  [[ ! -e $results.notes ]] || awk '!seen[$0]++' "$results.notes"
  rm -rf "$scratch"
  echo "$passed passed, $failed failed, $skipped skipped"
  ((failed == 0 && passed > 0))
  exit $?
}
