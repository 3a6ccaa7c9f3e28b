# PATH: prints the key in base64, or nothing.
[ ! -s "$1" ] || base64 -w0 "$1"
