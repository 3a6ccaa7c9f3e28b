# ADDRESS...: prints those that answer no ping.
for address; do
  { timeout 5 ping -c 1 -w 3 -- "$address" >/dev/null; [ $? != 1 ] || echo "$address"; } &
done
wait
