# `take`|`renew`|`release` OWNER EXPIRY-SECONDS BUSY-STATUS: the lock of corosync.conf.
# The file has the name of the owner. `flock` protects only the few lines that read and write it.
lock=/run/crm-corosync.lock owner=$2
umask 077
exec 9>>"$lock" && flock 9 || exit 1
present=$(cat "$lock")
case $1 in
  take)
    age=$(($(date +%s) - $(stat -c %Y "$lock")))
    if [ "${present:-$owner}" != "$owner" ] && [ "${age#-}" -lt "$3" ]; then echo "$present"; exit "$4"; fi
    echo "$owner" >"$lock"
    ;;
  renew) [ "$present" != "$owner" ] || touch "$lock" ;;
  release) [ "$present" != "$owner" ] || : >"$lock" ;;
esac
