# Writes the files and folders in its input, a line each. The settings go to the folder in which this distribution has Pacemaker's.
set -e
. ../../../system/ssh/replace-file.sh
decode() { printf %s "${content#:}" | base64 -d; }
settings=/etc/default
[ ! -e /etc/sysconfig/pacemaker ] || settings=/etc/sysconfig
while read -r mode user group content path; do
  case $path in /etc/default/* | /etc/sysconfig/*) path=$settings/${path##*/} ;; esac
  getent passwd "$user" >/dev/null || user=root
  getent group "$group" >/dev/null || group=root
  (umask 022; mkdir -p "${path%/*}")
  if [ "$content" = - ]; then install -d -m "$mode" -o "$user" -g "$group" "$path"; continue; fi
  decode | replace_file "$path" "$mode" "$(decode | wc -c)" "$user:$group"
done
