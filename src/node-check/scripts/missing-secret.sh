# Prints each of these data folders of MariaDB that has no secret beside it. Only root can look into that folder.
for data; do
  side=$(readlink -f "$data" || echo "${data%/}").cluster
  if [ ! -d "$side" ] || { [ -x "$side" ] && [ ! -s "$side/secret" ]; }; then echo "$data"; fi
done
