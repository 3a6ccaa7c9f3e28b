# Prints an archive of the files of this node, in base64: see collect-script.ts. The arguments after these are further logs.
node=$1 from=$2 to=$3 is_history=$4 omits_inputs=$5 analysis=$6
shift 6
cib_folder=$1 event_folder=$2 input_folder=$3 log_folder=$4 secret_folder=$5 stored_secrets=$6
shift 6
# The programs of macOS and BusyBox have no such option, and lack others that this script needs.
date --version >/dev/null 2>&1 || { echo "collecting the files of a node needs Linux with GNU's coreutils or uutils" >&2; exit 1; }
umask 077
folder=$(mktemp -d) || exit 1
trap 'rm -rf "$folder"' EXIT
mkdir "$folder/$node" && cd "$folder/$node" || exit 1
cp -RL "$secret_folder" "$stored_secrets" 2>/dev/null
# save FILE COMMAND...: the output of a command, if the host has it
save() {
  file=$1; shift
  if command -v "$1" >/dev/null 2>&1; then timeout 30 "$@" >"$file" 2>&1; fi
}

collect_status() {
  if timeout 30 cibadmin --query >cib.xml 2>/dev/null; then touch RUNNING
  else touch STOPPED; cp "$cib_folder/cib.xml" cib.xml 2>/dev/null; fi
  if [ -e RUNNING ]; then
    save crm_mon.txt crm_mon --one-shot --inactive --show-node-attributes --failcounts
    save members.txt crm_node -p
    if [ "$(awk '/Current DC/ {print $4}' crm_mon.txt 2>/dev/null)" = "$node" ]; then echo "$node" >DC; fi
  fi
  if [ -s cib.xml ]; then
    save crm_verify.txt crm_verify -V --xml-file cib.xml
    CIB_file=cib.xml save cib.txt crm configure show
  fi
  for file in /etc/corosync/corosync.conf /etc/default/pacemaker /etc/sysconfig/pacemaker /etc/default/sbd /etc/sysconfig/sbd; do
    if [ -f "$file" ]; then cat "$file" >"$(basename "$(dirname "$file")")-$(basename "$file")"; fi
  done
  if [ -f corosync-corosync.conf ]; then mv corosync-corosync.conf corosync.conf; fi
  save corosync.dump corosync-cmapctl
  save corosync.quorum corosync-quorumtool -s -i
  save corosync.links corosync-cfgtool -s
  save dlm_dump.txt dlm_tool dump
  save drbd_info.txt drbdsetup status --verbose
}

collect_inputs() {
  mkdir pengine
  find "$input_folder" -type f '(' -name 'pe-*-*.bz2' -o -name 'pe-*-*.gz' -o -name 'pe-*-*.xml' ')' -newermt "@$from" ! -newermt "@$((to + 60))" \
    -exec cp --preserve=timestamps -t pengine {} + 2>/dev/null
  rmdir pengine 2>/dev/null
}

collect_events() {
  awk -v from="$from" -v to="$to" 'match($0, /"time":[0-9]+/) {
    time = substr($0, RSTART + 7, RLENGTH - 7) / 1000; if (time >= from && time < to + 1) print
  }' "$event_folder/events.jsonl" 2>/dev/null >events.jsonl
  [ -s events.jsonl ] || rm -f events.jsonl
}

collect_host() {
  { date; uname -a; cat /etc/os-release; pacemakerd --features; corosync -v; } >sysinfo.txt 2>&1
  if command -v dpkg-query >/dev/null; then dpkg-query -W; else rpm -qa 2>/dev/null; fi |
    grep -E 'pacemaker|corosync|crmsh|pcs|agents|sbd|booth|dlm|drbd|kronosnet|libqb' >>sysinfo.txt
  { uptime; free -m; df -h; ip address; ps axo pid,ppid,user,stat,start,time,rss,args; } >sysstats.txt 2>&1
  ls -ld "$cib_folder" "$input_folder" "$cib_folder"/cib.xml /etc/corosync/* >permissions.txt 2>&1
}

# Logs: the lines from $from to $to. A line without a time belongs to the one before.
begin=$(date -d "@$from" +%m%d%H%M%S); end=$(date -d "@$to" +%m%d%H%M%S)
# The lines have no year.
if [ $((to - from)) -ge $((365 * 86400)) ]; then begin=0101000000; end=1231235960; fi
select_lines() {
  awk -v begin="$begin" -v end="$end" '
    BEGIN { split("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec", names, " "); for (i in names) month[names[i]] = i }
    function is_inside(time) { return begin <= end ? time >= begin && time <= end : time >= begin || time <= end }
    $1 in month { inside = is_inside(sprintf("%02d%02d%s", month[$1], $2, substr($3, 1, 2) substr($3, 4, 2) substr($3, 7, 2))) }
    /^[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T/ { time = substr($1, 6, 14); gsub(/[^0-9]/, "", time); inside = is_inside(time) }
    inside'
}
# FILE...: further logs
collect_logs() {
  for log in "$log_folder"/*.log "$log_folder"/*.log[-.]* "$@"; do
    if [ ! -f "$log" ] || [ "$(stat -c %Y "$log")" -lt "$from" ]; then continue; fi
    if [ -h "$log" ] && [ "$(stat -c %u "$log")" != 0 ] && [ "$(stat -c %u "$log")" != "$(stat -L -c %u "$log")" ]; then continue; fi
    name=$(basename "$log" .gz).extract.txt
    case $log in *.gz) gzip -dc "$log" ;; *.xz) xz -dc "$log" ;; *.bz2) bzip2 -dc "$log" ;; *.zst) zstd -dc "$log" ;; *) cat "$log" ;; esac | select_lines >"$name"
    if [ ! -s "$name" ]; then rm "$name"; continue; fi
    if [ ! -e cluster-log.txt ]; then
      case $name in pacemaker.log* | pacemakerd.log*) ln -s "$name" cluster-log.txt ;; esac
    fi
  done
  units=; if [ -n "$is_history" ]; then units='-u pacemaker -u corosync'; fi
  if command -v journalctl >/dev/null; then
    # shellcheck disable=SC2086 # several words
    timeout 60 journalctl --quiet $units --since "@$from" --until "@$to" 2>/dev/null | tail -n 200000 >journal.log
  fi
  cat ./*.extract.txt 2>/dev/null | grep -E '(notice|warning|error|crit): ' | sort -k1,1M -k2,2n -k3,3 >events.txt
  cat ./*.extract.txt 2>/dev/null | grep -E "$analysis" >analysis.txt
}

if [ -z "$omits_inputs" ]; then collect_inputs; fi
collect_events
if [ -z "$is_history" ]; then collect_status; collect_host; fi
collect_logs "$@"
find . -type f -empty ! -name RUNNING ! -name STOPPED -exec rm {} +
tar -czf - -C "$folder" "$node" | base64
