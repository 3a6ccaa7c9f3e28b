# TRIAL-FOLDER SUCCESS-LINE, and the arguments of package-manager.sh.
#
# Starts the daemons of a package once, beside the running cluster manager. The package cannot be installed yet, because that would stop
# the old one. So it is unpacked, and its daemons run with `--trial` in copies of their units. See host/service/trial-start.ts.
trial_folder=$1 success=$2
shift 2
. ./package-manager.sh
umask 022
programs=/usr/lib/pacemaker-ts restores_policy=''
# Beside its later place: /var and /tmp can forbid programs, or their change to another domain of SELinux.
root=$programs-trial
[ -w /usr/lib ] || root=/var/lib/pacemaker-ts-trial

fail() { printf '%s\n' "$1" | paste -sd ' ' >&2; exit 1; }

# PACKAGE: puts its file into the current folder, or below it.
download() {
  case $manager in
    apt-get) apt-get -qq download "$1" ;;
    # Before dnf 5, the first command is a plugin.
    dnf) dnf -q download "$1" || run_dnf -q install --downloadonly --downloaddir="$PWD" "$1" ;;
    zypper) zypper --non-interactive --pkg-cache-dir "$PWD" download "$1" ;;
  esac
}

# Also for the remains of a trial that was killed.
clean_up() {
  systemctl stop 'crm_trial_*'
  systemctl reset-failed 'crm_trial_*'
  if [ -n "$restores_policy" ]; then
    "$programs/scripts/selinux-module" install || [ -e "$programs/selinux" ] || "$root$programs/scripts/selinux-module" remove
  fi
  rm -rf /run/systemd/system/crm_trial_* "$trial_folder" "$root"
} >/dev/null 2>&1

filter_unit() {
. ./filter-unit.sh
}

copy_file() { own_files="$own_files $1"; filter_unit <"$1" >"$2" || exit; }

# UNIT PROGRAM. Of files with the same name, the last one counts, as in systemd.unit(5). So the copy also hides each drop-in for all services.
copy_unit() {
  copy=/run/systemd/system/crm_trial_$1.service own_files=''
  mkdir -p "$copy.d"
  filter_unit <"$root/usr/lib/systemd/system/$1.service" >"$copy" || exit
  for folder in /usr/local/lib/systemd/system /run/systemd/system /etc/systemd/system; do
    file=$folder/$1.service
    [ ! -e "$file" ] || [ -s "$file" ] || fail "$1.service is masked"
    [ ! -e "$file" ] || copy_file "$file" "$copy"
  done
  for name in service $(echo "$1" | sed -n 's/-.*/-.service/p') "$1.service"; do
    for folder in /usr/lib/systemd/system /usr/local/lib/systemd/system /run/systemd/generator /run/systemd/system /etc/systemd/system \
      /run/systemd/system.control /etc/systemd/system.control; do
      for file in "$folder/$name.d"/*.conf; do [ ! -e "$file" ] || copy_file "$file" "$copy.d/${file##*/}"; done
    done
  done
  printf '%s\n' '[Service]' Type=notify "ExecStart=$root$programs/bin/$2 --trial" Restart=no KillMode=control-group KillSignal=SIGTERM SendSIGKILL=yes \
    TimeoutStartSec=90 TimeoutStopSec=10 RuntimeMaxSec=60 RemoveIPC=no \
    StandardOutput=journal StandardError=journal "SyslogIdentifier=$tag" >"$copy.d/~trial.conf"
}

# UNIT PROGRAM. A crash prints its cause first, and the log has it last.
try_unit() {
  tag=$2-trial-$(date +%s)
  copy_unit "$1" "$2"
  systemctl daemon-reload || exit
  if refusal=$(systemctl start "crm_trial_$1" 2>&1); then systemctl stop "crm_trial_$1"; rm -rf "$trial_folder"; return; fi
  journalctl --sync 2>/dev/null
  cause=$({
    journalctl --quiet --output cat --identifier "$tag" | grep '[a-z]' | head -n 4
    grep -E '(crit|err|error):|waiting for' "$trial_folder/messages" | tail -n 1
  } 2>/dev/null | sed "s|$root||g")
  result=$(systemctl show -p Result -p ExecMainStatus "crm_trial_$1" | paste -sd ' ')
  fail "$2 has failed ($result): ${cause:-${refusal%%.?See *}}${own_files:+. The unit has settings from$own_files}"
}

clean_up
trap clean_up EXIT
trap 'exit 1' HUP INT PIPE TERM
mkdir -p "$root/download" && cd "$root/download" || exit
for word; do
  case $word in
    /*) ln -s "$word" . ;;
    pacemaker-ts*) download "$word" >/dev/null || fail "cannot download $word; name its file" ;;
  esac
done
find . ! -type d | while read -r file; do
  if [ "$(dpkg-deb --field "$file" Package 2>/dev/null)" = pacemaker-ts ]; then dpkg-deb --extract "$file" "$root"
  elif [ "$(rpm -qp --queryformat '%{NAME}' "$file" 2>/dev/null)" = pacemaker-ts ]; then
    { rpm2archive - <"$file" | tar -xz -C "$root"; } || rpm2cpio "$file" | (cd "$root" && cpio -idum --quiet)
  fi || exit
done || fail 'cannot unpack the package'
cd / || exit
[ -d "$root$programs" ] || exit 0
case $("$root$programs/bin/pacemakerd" --help-all 2>/dev/null) in *--trial*) ;; *--features*) exit 0 ;; esac

# As the installation does. The module stays after a success, because its next installation would take many seconds.
if selinuxenabled 2>/dev/null; then
  restores_policy=yes
  "$root$programs/scripts/selinux-module" install >&2 || exit
  # shellcheck source=/dev/null
  setfiles -F -r "$root" "$(. /etc/selinux/config; echo "/etc/selinux/$SELINUXTYPE")/contexts/files/file_contexts" "$root" >&2 || exit
fi
try_unit pacemaker-execd pacemaker-execd
try_unit pacemaker pacemakerd
restores_policy=''
echo "$success"
