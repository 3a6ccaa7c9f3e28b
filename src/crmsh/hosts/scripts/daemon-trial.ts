/**
 * Starts the daemons of a package once, beside the running cluster manager. The package cannot be installed yet, because that would stop
 * the old one. So it is unpacked, and its daemons run with `--trial` in copies of their units. See `host/service/trial-start.ts`.
 */

import { TRIAL_FOLDER } from '../../../core/model/node-paths.ts';

/** The last line of the output. A package of Pacemaker, or of a release up to 0.4.0, has no trial. */
export const TRIAL_PASSED = 'the new daemons have started in a trial';

const PROGRAMS = '/usr/lib/pacemaker-ts';
const COPY = 'crm_trial_';

/** Also for the remains of a trial that was killed. */
const CLEAN_UP = `clean_up() {
  systemctl stop '${COPY}*'; systemctl reset-failed '${COPY}*'
  if [ -n "$restores_policy" ]; then ${PROGRAMS}/scripts/selinux-module install || [ -e ${PROGRAMS}/selinux ] || $root${PROGRAMS}/scripts/selinux-module remove; fi
  rm -rf /run/systemd/system/${COPY}* ${TRIAL_FOLDER} "$root"
} >/dev/null 2>&1`;

/** Beside its later place: /var and /tmp can forbid programs, or their change to another domain of SELinux. */
const UNPACK = `mkdir -p $root/download && cd $root/download || exit
for word; do case $word in
  /*) ln -s "$word" . ;;
  pacemaker-ts*) download >/dev/null || fail "cannot download $word; name its file" ;;
esac; done
find . ! -type d | while read -r file; do
  if [ "$(dpkg-deb --field "$file" Package 2>/dev/null)" = pacemaker-ts ]; then dpkg-deb --extract "$file" $root
  elif [ "$(rpm -qp --queryformat '%{NAME}' "$file" 2>/dev/null)" = pacemaker-ts ]; then
    { rpm2archive - <"$file" | tar -xz -C $root; } || rpm2cpio "$file" | (cd $root && cpio -idum --quiet)
  fi || exit
done || fail 'cannot unpack the package'
cd /`;

/** As the installation does. The module stays after a success, because its next installation would take many seconds. */
const LABEL = `if selinuxenabled 2>/dev/null; then
  restores_policy=yes
  $root${PROGRAMS}/scripts/selinux-module install >&2 || exit
  setfiles -F -r $root "$(. /etc/selinux/config; echo "/etc/selinux/$SELINUXTYPE")/contexts/files/file_contexts" $root >&2 || exit
fi`;

/**
 * Keeps the section Service, without the lines that act on anything but the daemon: systemd would give the folders of the running cluster
 * manager to root. A backslash continues a line.
 */
export const FILTER_UNIT = String.raw`awk '/^[ \t]*[#;]/ { next }
  !continued && /^[ \t]*\[/ { service = /\[Service\]/ }
  !continued { kept = service && !/^[ \t]*(Exec(Start|Stop|Reload|Condition)[A-Za-z]*|(Runtime|State|Cache|Logs)Directory|PIDFile|BusName|Sockets|(Failure|StartLimit)Action)[ \t]*=/ }
  service && /^[ \t]*RuntimeDirectory[ \t]*=(.* )?crm( |$)/ { print "ReadWritePaths=/run/crm" }
  kept { print } { continued = /\\\r?$/ }'`;

/** Of files with the same name, the last one counts, as in systemd.unit(5). So the copy also hides each drop-in for all services. */
const COPY_UNIT = `copy_unit() {
  copy=/run/systemd/system/${COPY}$1.service; own_files=; mkdir -p $copy.d
  filter_unit $root/usr/lib/systemd/system/$1.service >$copy || exit
  for file in /usr/local/lib/systemd/system/$1.service /run/systemd/system/$1.service /etc/systemd/system/$1.service; do
    [ ! -e $file ] || [ -s $file ] || fail "$1.service is masked"
    [ ! -e $file ] || copy_file $file $copy
  done
  for name in service $(echo $1 | sed -n 's/-.*/-.service/p') $1.service; do
    for folder in /usr/lib/systemd/system /usr/local/lib/systemd/system /run/systemd/generator /run/systemd/system /etc/systemd/system /run/systemd/system.control /etc/systemd/system.control; do
      for file in $folder/$name.d/*.conf; do [ ! -e "$file" ] || copy_file "$file" "$copy.d/\${file##*/}"; done
    done
  done
  printf '%s\\n' '[Service]' Type=notify "ExecStart=$root${PROGRAMS}/bin/$2 --trial" Restart=no KillMode=control-group KillSignal=SIGTERM SendSIGKILL=yes \\
    TimeoutStartSec=90 TimeoutStopSec=10 RuntimeMaxSec=60 RemoveIPC=no \\
    StandardOutput=journal StandardError=journal SyslogIdentifier=$tag >"$copy.d/~trial.conf"
}
copy_file() { own_files="$own_files $1"; filter_unit "$1" >"$2" || exit; }`;

/** A crash prints its cause first, and the log has it last. */
const TRY_UNIT = `try_unit() {
  tag=$2-trial-$(date +%s); copy_unit $1 $2; systemctl daemon-reload || exit
  if refusal=$(systemctl start ${COPY}$1 2>&1); then systemctl stop ${COPY}$1; rm -rf ${TRIAL_FOLDER}; return; fi
  journalctl --sync 2>/dev/null
  cause=$({ journalctl --quiet --output cat --identifier $tag | grep '[a-z]' | head -n 4; grep -E '(crit|err|error):|waiting for' ${TRIAL_FOLDER}/messages | tail -n 1; } 2>/dev/null | sed "s|$root||g")
  result=$(systemctl show -p Result -p ExecMainStatus ${COPY}$1 | paste -sd ' ')
  fail "$2 has failed ($result): \${cause:-\${refusal%%.?See *}}\${own_files:+. The unit has settings from$own_files}"
}`;

/** `preparation` sets `"$@"` to the packages, and defines `download`. */
export const formatTrial = (preparation: string): string => `${preparation}
umask 022; restores_policy=; root=${PROGRAMS}-trial; [ -w /usr/lib ] || root=/var/lib/pacemaker-ts-trial
fail() { printf '%s\\n' "$1" | paste -sd ' ' >&2; exit 1; }
filter_unit() { ${FILTER_UNIT} "$1"; }
${CLEAN_UP}
${COPY_UNIT}
${TRY_UNIT}
clean_up; trap clean_up EXIT; trap 'exit 1' HUP INT PIPE TERM
${UNPACK}
[ -d $root${PROGRAMS} ] || exit 0
case $($root${PROGRAMS}/bin/pacemakerd --help-all 2>/dev/null) in *--trial*) ;; *--features*) exit 0 ;; esac
${LABEL}
try_unit pacemaker-execd pacemaker-execd
try_unit pacemaker pacemakerd
restores_policy=; echo '${TRIAL_PASSED}'`;
