# Reads lines `FILE LINE`, and appends those that the files in ~/.ssh do not have yet. The last line of a file can lack its end.
umask 077; mkdir -p ~/.ssh && cd ~/.ssh || exit
while read -r file line; do
  # shellcheck disable=SC2094 # it reads before it writes
  grep -qsxF -- "$line" "$file" || { [ -z "$(tail -c 1 "$file")" ] || echo; printf '%s\n' "$line"; } >>"$file" || exit
done
