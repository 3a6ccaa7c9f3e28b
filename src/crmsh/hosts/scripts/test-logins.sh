# Reads lines `USER NAME ADDRESS`, and prints `NAME REASON` for each failed login. Like later commands, it prefers the name. Those can
# count neither on an agent nor on an open connection. The key of root on a cloud image logs in, but runs another command.
unset SSH_AUTH_SOCK
while read -r user name address; do
  ! getent hosts "$name" >/dev/null || address=$name
  reply=$(timeout 60 ssh -nT -oBatchMode=yes -oConnectTimeout=10 -oControlPath=none -oStrictHostKeyChecking=accept-new -oLogLevel=ERROR \
    -l "$user" -- "$address" echo crm-login 2>&1)
  case $reply in *crm-login*) ;; *) echo "$name $(echo "${reply:-no answer}" | tr -d '\r' | grep . | tail -n 1)" ;; esac
done
