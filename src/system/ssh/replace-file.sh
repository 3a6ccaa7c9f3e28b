# PATH MODE BYTES [OWNER]: writes its input so that neither a reader nor a power cut finds a part of the file. A lost connection looks
# like the end of the input, so it counts the bytes. It follows no link that the owner of the folder has planted.
replace_file() (
  umask 077
  new=$1.new.$$
  trap 'rm -f "$new"' EXIT
  # shellcheck disable=SC2174 # the mode is meant for the last folder
  mkdir -p -m 755 "$(dirname "$1")" && rm -f "$new" && set -C && exec 3>"$new" && cat >&3 || exit
  [ "$(wc -c <"$new")" = "$3" ] || { echo "$1 has not arrived whole" >&2; exit 1; }
  # Without -d, the sync of uutils flushes all file systems, and waits for one that hangs.
  { [ -z "$4" ] || chown "$4" /dev/fd/3; } && chmod "$2" /dev/fd/3 && sync -d "$new" && mv -T "$new" "$1" && sync -d "$(dirname "$1")"
)
