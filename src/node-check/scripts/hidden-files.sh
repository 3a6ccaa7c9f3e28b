# MOUNT-POINT...: prints `INDEX FILE` for one file with content that a mount there would hide.

# The packages of the web servers copy these pages into their empty folder.
is_placeholder() {
  cmp -s -- "$1" /usr/share/nginx/html/index.html || cmp -s -- "$1" /usr/share/apache2/default-site/index.html
}

i=0
for folder; do
  if ! mountpoint -q -- "$folder"; then
    find "$folder/" -xdev -type f -size +0 | while IFS= read -r file; do
      is_placeholder "$file" || { printf '%s %s\n' "$i" "$file"; break; }
    done
  fi
  i=$((i + 1))
done
