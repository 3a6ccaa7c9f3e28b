# `login`|`resolve` NAME...: prints the names for which that fails. A timeout proves nothing.
test=$1
shift
try() {
  if [ "$test" = login ]; then timeout 10 env -u SSH_AUTH_SOCK ssh -n -oBatchMode=yes -- "$1" true; else timeout 10 getent hosts "$1"; fi
}
for name; do
  { try "$name" >/dev/null || [ $? = 124 ] || echo "$name"; } &
done
wait
