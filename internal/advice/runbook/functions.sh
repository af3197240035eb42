# shellcheck shell=bash
# The functions that steps call. A checklist or a script gets those that it uses.
# They must work with and without set -e. An empty line separates two of them.

# fail REASON
fail() {
  echo "STOP: $1" >&2
  return 1
}

# within SECONDS TEXT WHAT repeats the function check until it succeeds and prints TEXT.
within() {
  local output end=$((SECONDS + $1)) next=0
  while true; do
    if (($1 > 0 && SECONDS >= next)); then
      echo "Waiting for $3: up to $((end > SECONDS ? end - SECONDS : 0)) seconds." >&2
      next=$((SECONDS + 20))
    fi
    output=$(check 2>&1) && [[ $output == *"$2"* ]] && break
    ((SECONDS < end)) || fail "the check has failed. $output" || return
    sleep 2
  done
  echo "$output"
}

# stop_containers COMMAND... stops the containers that the command lists.
stop_containers() {
  local ids
  ids=$("$@") && echo "$ids" | xargs -r crictl stop --timeout 10
}

# note_containers FILE POD... writes down which containers some static pods have now.
note_containers() {
  install -d -m 700 "${1%/*}" && running "${@:2}" >"$1"
}

# replaced FILE POD... succeeds if those pods run, and in none of the containers that were written down.
replaced() {
  local ids
  ids=$(running "${@:2}") && [[ -n $ids && -e $1 ]] && ! grep -qxFf "$1" <<<"$ids"
}

# note_service FILE UNIT writes down when a service was last started.
note_service() {
  install -d -m 700 "${1%/*}" && systemctl show -p ExecMainStartTimestampMonotonic "$2" >"$1"
}

# restarted FILE UNIT succeeds if the service has been started since.
restarted() {
  local started
  started=$(systemctl show -p ExecMainStartTimestampMonotonic "$2") && [[ -s $1 && $started != "$(<"$1")" ]]
}

# without_probes COMMAND... stops the kubelet while the command runs, so that no failed probe ends a container.
without_probes() {
  local code=0
  systemctl stop kubelet && "$@" || code=$?
  systemctl start kubelet && return $code
}

# none_running POD...
none_running() {
  local ids
  ids=$(running "$@") && [[ -z $ids ]]
}

# set_aside DIR NEW renames a directory, and fails rather than replace other data.
# Without DIR it leaves an empty NEW, which tells a later analysis that this was done.
set_aside() {
  if [[ -e $1 ]]; then
    mv -T "$1" "$2"
  else
    mkdir -p "$2"
  fi
}

# has_room DIR MEBIBYTES
has_room() {
  test "$(df -k --output=avail "$1" | tail -n 1)" -ge $(($2 * 1024))
}

# fetch NODE PATH DIR copies from another node, unless DIR already has the copy.
fetch() {
  local partial
  [[ -e $3/${2##*/} ]] && return
  partial=$(mktemp -d "$3.XXXXXX") &&
    scp -rp "$1:$2" "$partial/" &&
    mv "$partial/${2##*/}" "$3/" &&
    rmdir "$partial"
}

# revision_bump LEAST LABEL REPORT prints the larger of a number and that of a rescue's report.
revision_bump() {
  printf '%s\n' "$1" "$(sed -n "s/^$2//p" "$3")" | sort -n | tail -n 1
}

# silent ADDRESS/PORT succeeds if nothing accepts a connection there.
silent() {
  [[ $(timeout 3 bash -c 'echo tried; echo open 3<"/dev/tcp/$0"' "$1" 2>/dev/null) == tried ]]
}

# field NAME prints a value of etcd's status.
field() {
  etcdctl endpoint status -w fields | sed -n "s/^\"$1\" : //p"
}

# used prints the bytes of etcd's database that are in use.
used() {
  etcdctl endpoint status -w json | sed -n 's/.*"dbSizeInUse":\([0-9]*\).*/\1/p' | grep .
}

# compact drops all old revisions. Another member may already have done that.
compact() {
  local output
  output=$(etcdctl --command-timeout=10m compact --physical "$(field Revision)" 2>&1) ||
    [[ $output == *'has been compacted'* ]] ||
    fail "$output"
}

# renewed NAMESPACE LEASE succeeds once the holder of a Lease renews it.
renewed() {
  read -r < <(api -n "$1" get lease "$2" --watch-only -o name)
}

# same_ca FILE SHA256 compares the fingerprint of the first certificate in a file.
same_ca() {
  [[ $(sed -n '/BEGIN CERT/,${/-END/q;/-BEGIN/!p}' "$1" | base64 -di | sha256sum) == "$2"* ]] ||
    fail "this node is of another cluster: $1 is not the CA that was analyzed"
}

# unchanged FILE MTIME SHA256 needs one of the two to match, because a bundle masks some text.
unchanged() {
  [[ $(stat -L -c %Y "$1") == "$2" || $(sha256sum <"$1") == "$3"* ]] ||
    fail "$1 has changed since it was collected: collect and analyze again"
}

# nothing_added DIR TIME NAME... fails for any other file that has come into a directory since.
nothing_added() {
  local file
  for file in "$1"/*; do
    [[ ! -f $file || " ${*:3} " == *" ${file##*/} "* ]] || (($(stat -c %Z "$file") < $2)) ||
      fail "$file is new: move it out of that directory, or collect and analyze again" || return
  done
}
