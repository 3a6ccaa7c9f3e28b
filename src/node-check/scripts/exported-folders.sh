# Prints `FILE FOLDER` for each folder that the NFS server exports by itself.
for file in /etc/exports /etc/exports.d/*.exports; do
  [ ! -f "$file" ] || sed -nE 's/^[[:space:]]*"(\/[^"]*)".*/\1/p; t; s/^[[:space:]]*(\/[^[:space:]]*).*/\1/p' "$file" | while IFS= read -r folder; do
    printf '%s %s\n' "$file" "$folder"
  done
done
