/**
 * The questions that a check can put to a host, as functions of `sh`. Invariants:
 *
 * 1. None starts, stops, mounts or writes anything. Of an agent, only the metadata are requested.
 * 2. None follows a path into `$STORAGE`, the folders that the cluster mounts: a process there would hold up the unmount.
 * 3. No answer has the content of a file, or a digest without `$KEY`.
 */

/** Of a larger file, only the size is compared. */
const MAX_DIGESTED_BYTES = 16 * 1024 * 1024;

/** `resolve` follows the links of a path to `$path`, and ends the question at the cluster's storage, or in `$runtime`, whose files a start creates. */
const HELPERS = `runtime='/run|/proc|/sys'
resolve() {
  rest=$1/ path= hops=0
  while [ -n "$rest" ]; do
    part=\${rest%%/*}; rest=\${rest#*/}
    case $part in '' | .) continue ;; ..) path=\${path%/*}; continue ;; esac
    case "$STORAGE|$runtime|" in *"|$path/$part|"*) exit ;; esac
    if [ -L "$path/$part" ] && [ $((hops += 1)) -le 40 ]; then
      target=$(readlink "$path/$part"); rest=$target/$rest
      case $target in /*) path= ;; esac
    else path=$path/$part; fi
  done
  path=\${path:-/}
}
as_account() { user=$1 group=\${2:-$(id -g -- "$1")}; shift 2; setpriv --reuid="$user" --regid="$group" --init-groups sh -c "$@"; }
answer() { printf '%s\\n' "$*"; exit; }
name_failure() { answer failed "$(printf '%s\\n' "$1" | grep -Eo "[ \\"'[]/[A-Za-z0-9_./@+-]+" | head -n 1 | cut -c 2-)"; }`;

/**
 * `is_denied PATH [SCRIPT]` takes the path with its links, because the folder of a link can be closed, too.
 *
 * `read_search_path` puts the last `PATH` of the files `$variables` into `$search`. It ends the question if a file may yet change, or has
 * a value of several lines, of which that line could be a part.
 */
const PROGRAM_HELPERS = `is_denied() {
  [ -n "$account" ] || return 1
  as_account "$account" "$account_group" '[ -x "$0" ] && { [ -z "$1" ] || [ -r "$0" ]; } || exit 77' "$1" "$2"; [ $? = 77 ]
}
read_search_path() {
  for file in $variables; do
    case $file in *[*?[]* | [!/]*) exit ;; esac
    resolve "$file"; [ -f "$path" ] || { [ -n "$is_final" ] && continue; exit; }
    line=$(grep -a '^[[:space:]]*PATH[[:space:]]*=' "$path" | tail -n 1); [ -n "$line" ] || continue
    ! grep -av '^[[:space:]]*[#;]' "$path" | sed -E "s/\\"[^\\"]*\\"|'[^']*'//g" | grep -Eq "[\\"']|[\\\\]\\$" || exit
    search=$(printf '%s\\n' "\${line#*=}" | sed -E "s/^[[:space:]]*[\\"']?//; s/[\\"']?[[:space:]]*\\$//")
  done
}`;

/**
 * For `awk`. Prints `[SECTION] NAME=VALUE` for some settings, by systemd.syntax(7): a backslash continues a line, also across comments, and
 * each file begins outside a section. The arguments of a command can be passwords, so they are left out.
 */
const UNIT_FILE_READER = String.raw`function end_line() {
  gsub(/^[ \t]+|[ \t]+$/, "", line)
  if (line ~ /^\[/) section = line
  else if (match(line, /^((Condition|Assert)(Path|File|Directory)|Standard(Output|Error)).*/) ||
    match(line, /^(Condition|Assert)[A-Za-z]*[ \t]*=$/) ||
    match(line, /^ExecStart[ \t]*=[ \t]*[^ \t]*/)) print section, substr(line, 1, RLENGTH)
  line = ""
}
FNR == 1 { end_line(); section = ""; sub(/^\357\273\277/, "") }
/^[ \t]*[#;]/ { next }
{ sub(/\r$/, ""); line = line $0 }
match(line, /\\+$/) && RLENGTH % 2 { sub(/\\$/, " ", line); next }
{ end_line() }
END { end_line() }`;

/** The search path of a process for which nothing sets one. */
export const USUAL_PATH = 'usual';

/** An empty answer means that nothing is wrong, or that it cannot be known. */
const QUESTIONS = {
  /** PATH-OR-NAME [ACCOUNT GROUP [SEARCH-PATH [FILES [final]]]]. The last three are a `Search`, for a script with `#!/usr/bin/env NAME`. */
  program: `file=$1 account=$2 account_group=$3 search=$4 variables=$5 is_final=$6
case $1 in /*) ;; *) file=$(command -v -- "$1") || answer "$1 is missing" ;; esac
resolve "$file"
[ -e "$path" ] || answer "$1 is missing"
[ -f "$path" ] && [ -x "$path" ] || answer "$1 is not executable"
[ -s "$path" ] || answer "$1 is empty"
header=$(head -c 256 "$path" | sed -n '1s/^#![[:blank:]]*//p')
! is_denied "$file" "$header" || answer "the account $account may not execute $1"
set -- "$1" $header
case $2 in /*) resolve "$2" ;; *) exit ;; esac
case $2$3 in *"$(printf '\\r')") answer "$1 has Windows line ends" ;; esac
[ -x "$path" ] || answer "the interpreter $2 of $1 is missing"
! is_denied "$2" || answer "the account $account may not execute the interpreter $2 of $1"
case \${2##*/}:$#:$3 in env:*:-S) name=$4 ;; env:3:*) name=$3 ;; *) exit ;; esac
case $name in '' | -* | *[!A-Za-z0-9_.+-]*) exit ;; esac
read_search_path
if [ "$search" = ${USUAL_PATH} ]; then search=$PATH
else case $is_final:$search: in :* | *:[!/]* | *[!A-Za-z0-9_./@+:-]*) exit ;; esac; fi
reason="the interpreter $name of $1 is missing"
IFS=:; for folder in $search; do
  resolve "$folder/$name"; [ -f "$path" ] && [ -x "$path" ] || continue
  is_denied "$folder/$name" || exit
  reason="the account $account may not execute the interpreter $name of $1"
done
answer "$reason"`,
  /** PATH `file`|`folder` */
  form: `resolve "$1"; [ -e "$path" ] || answer "$1 is missing"
if [ -d "$path" ]; then [ $2 = folder ] || answer "$1 is a folder"; else [ $2 = file ] || answer "$1 is not a folder"; fi`,
  /** FILE, which systemd opens or creates as root */
  output: `resolve "$1"; [ ! -d "$path" ] || answer "$1 is a folder"
[ -e "$path" ] || path=\${path%/*}/
[ ! -e "$path" ] || [ -w "$path" ] || answer "$path is read-only"`,
  /** FOLDER. By the options of its mount, because a file server can deny root what it allows the service. */
  read_only: `resolve "$1"; [ -d "$path" ] || exit
case ,$(findmnt -n -o OPTIONS -T "$path" | tail -n 1), in *,ro,*) answer yes ;; esac`,
  /** FOLDER ACCOUNT GROUP */
  enter: `resolve "$1"; [ -d "$path" ] || exit
as_account "$2" "$3" '[ -x "$0" ] || echo "$1"' "$1" "the account $2 may not enter $1"`,
  /** UNIT-FILE …. Each unit that the cluster has started has a drop-in in /run. A missing file would end `awk`. */
  settings: `runtime=; for file; do shift; resolve "$file"; [ ! -f "$path" ] || set -- "$@" "$path"; done
exec awk '${UNIT_FILE_READER}' "$@"`,
  /** PATH ACCOUNT GROUP */
  readable: `resolve "$1"; [ -f "$path" ] || exit
as_account "$2" "$3" '[ -r "$0" ] && echo passed || echo failed' "$1"`,
  /** PATH …: the first one that exists, or `missing` */
  locate: `for file; do
  case $file in OCF_ROOT/*) file=$OCF_ROOT/\${file#*/} ;; esac
  resolve "$file"; [ ! -e "$path" ] || answer "$file"
done
answer missing`,
  /** DATABASE NAME. Other statuses are failures of the look-up. */
  entry: `getent -- "$1" "$2" >/dev/null; [ $? != 2 ] || answer missing`,
  /** ACCOUNT */
  uid: 'id -u -- "$1"',
  /** PATH: `missing`, or `file CHANGED [DIGEST]` */
  file: `resolve "$1"
[ -e "$path" ] || answer missing
[ -f "$path" ] || exit
set -- "$1" $(stat -c '%Z %s' "$path")
[ -n "$KEY" ] || answer file $2
sum=$({ printf '%s\\n' "$KEY" "$1" $3; [ $3 -gt ${MAX_DIGESTED_BYTES} ] || exec cat "$path"; } | sha256sum)
printf 'file %s %.16s\\n' $2 "$sum"`,
  /** PATH: `BLOCK-SIZE BLOCKS FREE INODES FREE`, if its folder is writable */
  room: `resolve "$1"
[ -d "$path" ] || path=\${path%/*}
[ ! -w "$path" ] || stat -f -c '%S %b %a %c %d' "$path"`,
  /** PATH. See `system/secrets/secret-store.ts`. */
  secret: `[ -f "$1" ] && [ -f "$1.sign" ] || answer missing
sum=$(sed -z 's/[[:space:]]*$//' "$1" | md5sum)
[ "\${sum%% *}" = "$(tr -d '[:space:]' <"$1.sign" | tr A-F a-f)" ] || answer damaged`,
  /** LINK TAG. udev has no link to a file system that another host has created, so `mount` then reads the disks, too. */
  disk: `[ -e "$1" ] || blkid -c /dev/null -l -t "$2" >/dev/null; [ $? != 2 ] || answer missing`,
  /** UNIT PROPERTIES. The values of `Environment` can be passwords. systemd quotes one with special characters, which is left out. */
  unit: `systemctl show -p "$2" -- "$1" | sed -E '/^Environment=/{s/"(PATH=)?([^"\\\\]|\\\\.)*"/\\1/g; s/([= ])((CONFIG|PATH)=[^ ]*)?[^ ]*/\\1\\2/g}'`,
  /** NAME FILE */
  variable: `resolve "$2"; ! grep -q "^[[:space:]]*$1=" "$path" || answer set`,
  mounts: `cut -d ' ' -f 2 /proc/self/mounts`,
  /** DEVICE: a folder at which it is mounted. By its number, because a disk has several names. */
  mount_point: `resolve "$1"; set -- $(stat -c '%t %T %F' "$path"); [ "$3" = block ] || exit
cut -d ' ' -f 3,5 /proc/self/mountinfo | sed -n "s/^$((0x$1)):$((0x$2)) //p" | head -n 1`,
  addresses: `ip -o addr | while read -r _ device _ address _; do echo "$device $address"; done`,
  /** INTERFACE: `yes` if it answers ARP requests for the addresses of other interfaces, and no firewall has a rule for ARP */
  answers_arp: `for name in all "$1"; do [ "$(cat "/proc/sys/net/ipv4/conf/$name/arp_ignore")" = 0 ] || exit; done
{ ip -o link show dev "$1"; nft list ruleset; arptables-save; } | grep -Eq 'NOARP|(^|[[:space:]])arp |^-A' || answer yes`,
  /** PATH PROVIDER TYPE, with the variables that the executor would set */
  metadata: `action=meta-data; [ -n "$2" ] || action=
text=$(echo action=metadata | env -u KEY PYTHONDONTWRITEBYTECODE=1 OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 \\
  OCF_RESOURCE_PROVIDER="$2" OCF_RESOURCE_TYPE="$3" OCF_RESOURCE_INSTANCE="$3" "$1" $action) || answer failed
case $text in *'<resource-agent'*) answer passed ;; *) answer failed ;; esac`,
  /**
   * PROGRAM FILE [OPTION …]. After the configuration and its certificates, `nginx -t` would create its logs, folders and pid file, and
   * bind its addresses. An unknown directive ends it before that.
   */
  nginx: `program=$1; resolve "$2"; file=$2; shift 2
text=$("$program" -t -e stderr "$@" -c "$file" -g "include \\"$file\\"; end_of_check;" 2>&1)
case $text in *'unknown directive "end_of_check"'*) answer passed ;; *'invalid option'*) exit ;; esac
name_failure "$(printf '%s\\n' "$text" | grep -F '[emerg]')"`,
  /** PROGRAM -f FILE … */
  haproxy: `program=$1; shift; for word; do [ "$word" = -f ] || resolve "$word"; done
text=$("$program" -c "$@" 2>&1) && answer passed
name_failure "$(printf '%s\\n' "$text" | grep -F ALERT)"`,
  /** PROGRAM [-f FILE]. Not through `apachectl`, which creates folders; only a start needs those. */
  apache: `program=$1; shift; resolve "\${2:-/}"
[ ! -r /etc/apache2/envvars ] || . /etc/apache2/envvars
text=$(APACHE_RUN_DIR=/run APACHE_LOCK_DIR=/run "$program" -t "$@" 2>&1) && answer passed
case $text in *DefaultRuntimeDir* | */run/*) exit ;; esac
name_failure "$text"`,
  key: `[ -z "$KEY" ] || echo "$KEY" | sha256sum | cut -c -8`,
};

export type Question = keyof typeof QUESTIONS;

export const LIBRARY = [
  'set -f',
  HELPERS,
  PROGRAM_HELPERS,
  ...Object.entries(QUESTIONS).map(([name, body]) => `ask_${name}() {\n${body}\n}`),
].join('\n');

/** Completes the variables. A unit can mount a folder with `noauto` itself, and a look would trigger an automount. */
export const PREPARATION = `[ ! -s /etc/corosync/authkey ] || KEY=$(echo node-check | cat /etc/corosync/authkey - | sha256sum)
STORAGE="$STORAGE|$({ grep -E '^[^#]*noauto' /etc/fstab; grep ' autofs ' /proc/self/mounts; } | while read -r _ folder _; do printf '%s|' "\${folder%/}"; done)"
read_setting() { sed -n "s/^$1=//p" /etc/default/pacemaker /etc/sysconfig/pacemaker | tail -n 1 | tr -d "\\"'"; }
OCF_ROOT=$(read_setting OCF_ROOT | grep . || echo "\${OCF_ROOT:-/usr/lib/ocf}")
PATH=$PATH$(read_setting PATH | sed 's/^/:/')
export KEY STORAGE OCF_ROOT LC_ALL=C
cd /`;
