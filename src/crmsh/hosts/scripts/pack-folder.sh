# FOLDER: prints an archive of its content in base64, or nothing if it is missing.
[ -d "$1" ] || exit 0
archive=$(mktemp) && tar -C "$1" -cf "$archive" . && base64 -w0 "$archive"
status=$?
rm -f "$archive"
exit $status
