# PATH BYTES: writes the key in the input, which is in base64. Pacemaker's controller reads it as a member of haclient.
. ../../../system/ssh/replace-file.sh
set -e
umask 077
key=$1
group=root
! getent group haclient >/dev/null || group=haclient
[ -d "$(dirname "$key")" ] || install -d -m 750 -g "$group" "$(dirname "$key")"
base64 -d | replace_file "$key" 640 "$2" ":$group"
