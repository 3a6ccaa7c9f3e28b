# SECONDS COMMAND...: runs the command, and kills the whole process group after that time. So it must be the first of its group.
(
  trap 'kill -s KILL $!; exit' TERM
  sleep "$1" &
  wait $! && kill -s KILL 0
) </dev/null >/dev/null 2>&1 &
shift

"$@"
status=$?
kill $!
exit $status
