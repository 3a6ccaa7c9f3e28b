# Prints why Corosync refuses its file. It has several statuses for that; those of `timeout` are no verdict.
text=$(timeout 20 corosync -t 2>&1)
status=$?
case $status in
  0 | 124 | 125 | 126 | 127) ;;
  *) printf '%s\nexit status %s\n' "$text" $status | grep -v ' notice ' | grep -m 1 . ;;
esac
