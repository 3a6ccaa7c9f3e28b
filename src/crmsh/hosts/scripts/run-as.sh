# ACCOUNT SCRIPT; `-` is the account of the login. Root must not write to a folder whose owner could redirect it with a link.
account=$1
[ "$account" != - ] || account=$CRM_LOGIN
if [ "${account:-root}" = root ]; then sh -c "$2"; else runuser -u "$account" -- sh -c "$2"; fi
