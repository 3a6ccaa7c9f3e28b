# NAME...: prints `NAME ADDRESS...` for each.
for name; do
  # shellcheck disable=SC2046 # all addresses in one line
  echo "$name" $(timeout 5 getent ahosts -- "$name" | sed -n 's/ *DGRAM.*//p') &
done
wait
