# Prints each of these pid files whose Redis has no append-only file open. The kernel answers that without the password of Redis.
for file; do
  pid=$(cat "$file" 2>/dev/null) || continue
  files=$(ls -l "/proc/$pid/fd" 2>/dev/null) || continue
  case $files in *.aof*) ;; *socket:*) echo "$file" ;; esac
done
