# ROOT: prints `agent-setting SETTING FILE` for each line in a drop-in of pacemaker.service that the agents would inherit, and that no drop-in
# of the executor has. It prints no value, which can be a password.
root=$1
inherited='Limit[A-Z]+|Environment(File)?|PassEnvironment|UMask|Nice|CPUAffinity|NUMA[A-Za-z]+|OOMScoreAdjust|SupplementaryGroups|Memory(Max|High|Limit)|CPUQuota'
for_daemon='^Environment=("?(PCMK|NODE)_[^ ]* *)+$'
list_settings() {
  sed -E 's/[[:space:]]+$//; s/^[[:space:]]*([A-Za-z]+)[[:space:]]*=[[:space:]]*/\1=/' "$1" | grep -E "^($inherited)=." | grep -Ev "$for_daemon"
}
list_drop_ins() {
  for folder in /etc /run /usr/local/lib /usr/lib; do
    for file in "$root$folder/systemd/system/$1.service.d"/*.conf; do [ ! -f "$file" ] || printf '%s\n' "$file"; done
  done
}
list_drop_ins pacemaker | while IFS= read -r file; do
  copied=$(list_drop_ins pacemaker-execd | while IFS= read -r other; do list_settings "$other" || :; done)
  list_settings "$file" | while read -r setting; do
    case "
$copied
" in *"
$setting
"*) ;; *) echo "agent-setting ${setting%%=*} $file" ;; esac
  done
done
