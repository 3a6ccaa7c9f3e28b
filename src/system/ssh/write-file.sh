# PATH MODE BYTES USER GROUP [FOLDER MODE USER GROUP]...: replaces a file by the input, after it has created the missing ones of these folders.
# Without a mode, the file keeps its own. Without a user, it belongs to the writer.
. ./replace-file.sh

# USER GROUP. Only root can give a file away, and stands in for a name that the host lacks.
find_owner() {
  [ -z "$1" ] || [ "$(id -u)" != 0 ] || echo "$(id -u -- "$1" 2>/dev/null || echo 0):$(getent group "$2" | cut -d: -f3 | grep . || echo 0)"
}

file=$1 mode=$2 bytes=$3 user=$4 group=$5
shift 5
while [ $# -gt 0 ]; do
  [ -e "$1" ] || { mkdir -m "$2" "$1" && chown -h "$(find_owner "$3" "$4")" "$1"; } || exit
  shift 4
done
replace_file "$file" "${mode:-$(stat -L -c %a "$file" 2>/dev/null || echo 644)}" "$bytes" "$(find_owner "$user" "$group")"
