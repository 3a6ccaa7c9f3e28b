# FILE: appends the lines of the input that it does not have yet.
mkdir -p "${1%/*}"
while read -r line; do grep -qsxF -- "$line" "$1" || printf '%s\n' "$line" >>"$1" || exit; done
sync -d "$1"
