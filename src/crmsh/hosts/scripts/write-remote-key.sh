# PATH BYTES: writes the key in the input, which is in base64. Pacemaker's controller reads it as hacluster.
# The other members of haclient must not: with the key, they could run programs as root on the remote nodes.
. ../../../system/ssh/replace-file.sh
set -e
umask 077
key=$1
owner=root
! getent passwd hacluster >/dev/null || owner=hacluster
group=root
! getent group haclient >/dev/null || group=haclient
[ -d "$(dirname "$key")" ] || install -d -m 750 -g "$group" "$(dirname "$key")"
base64 -d | replace_file "$key" 640 "$2" "$owner:0"
