# PATH: prints the mode, the owner, the group and the absolute path, in a second line the content in base64, and then a line like the first
# for each folder above it.
file=$(realpath -- "$1") || exit
[ ! -d "$file" ] || { echo 'it is a folder; copy its files one by one, or an archive of it' >&2; exit 1; }
[ "$(printf %s "$file" | wc -l)" = 0 ] || { echo 'its name has a line break' >&2; exit 1; }
describe() { stat -c '%a:%U:%G:%n' "$file"; }
describe && base64 -w0 "$file" && echo || exit
while file=${file%/*}; [ -n "$file" ]; do describe || exit; done
