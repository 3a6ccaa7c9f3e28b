# Prints each of these files of Redis whose last password has quotes. The password stays on the host.
for file; do
  if grep -s '^[[:space:]]*requirepass' "$file" | tail -n 1 | grep -q "requirepass[[:space:]]*[\"']"; then echo "$file"; fi
done
