# WORD: prints the key in base64, that word if the host has certificates, or nothing.
. ./find-key.sh
if [ -n "$certificate" ]; then echo "$1"; elif [ -s "$key" ]; then base64 -w0 "$key"; fi
