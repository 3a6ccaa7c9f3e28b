# ADDRESS PORT SECONDS: waits until that port accepts a connection.
end=$(($(date +%s) + $3))
# shellcheck disable=SC2016 # for bash
until timeout 3 bash -c ': >"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null; do
  [ "$(date +%s)" -lt $end ] || exit 1
  sleep 0.3
done
