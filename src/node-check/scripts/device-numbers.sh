# PATH...: prints `INDEX MAJOR:MINOR` for each of these that is a block device. That opens no disk.
i=0
for path; do
  [ ! -b "$path" ] || stat -L -c "$i %t:%T" -- "$path"
  i=$((i + 1))
done
