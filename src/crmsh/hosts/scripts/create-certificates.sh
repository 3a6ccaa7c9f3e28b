# CLUSTER: prints the archive for the clients of a quorum device.
# The tool of Corosync for this needs root's login on all hosts, and no old certificates. The nicknames are those of corosync-qdevice(8).
set -e
name=$1 server=/etc/corosync/qnetd/nssdb
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
folder=$work/nssdb
mkdir -m 700 "$folder"
{
  head -c 256 /dev/urandom >"$work/noise"
  certutil -d "$folder" -N --empty-password
  certutil -d "$folder" -A -n 'QNet CA' -t CT,c,c -i "$server/qnetd-cacert.crt"
  certutil -d "$folder" -R -s "CN=$name" -z "$work/noise" -o "$work/request"
  corosync-qnetd-certutil -s -c "$work/request" -n "$name"
  certutil -d "$folder" -A -n 'Cluster Cert' -t u,u,u -i "$server/cluster-$name.crt"
} >&2
set -- "$folder"
. ./pack-folder.sh
