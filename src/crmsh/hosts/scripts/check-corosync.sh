# Lets Corosync test the text in the input. A host that joins has no key yet, so the test gets one.
command -v corosync >/dev/null || exit 0
folder=$(mktemp -d) && trap 'rm -rf "$folder"' EXIT && cat >"$folder/text" || exit 1
if [ ! -r /etc/corosync/authkey ] && ! grep -Eq '^[[:space:]]*key(file)?[[:space:]]*:' "$folder/text"; then
  head -c 256 /dev/urandom >"$folder/key" && printf '\ntotem {\nkeyfile: %s\n}\n' "$folder/key" >>"$folder/text"
fi
corosync -t -c "$folder/text" 2>&1
