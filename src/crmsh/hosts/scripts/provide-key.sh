# [TYPE]: prints a public key of the account: that of this type, or else the first that works without a passphrase, or else one for an agent.
# Creates a missing pair, but none beside a key with a passphrase, whose owner wants no login without it. It never replaces a private key.
wanted=$1 usable='' locked='' unused=''
umask 077
mkdir -p ~/.ssh
# In the order of KEY_TYPES.
for type in rsa ecdsa ed25519; do
  key=~/.ssh/id_$type
  if public=$(ssh-keygen -y -P '' -f "$key" 2>/dev/null); then usable="$usable $type"; [ -f "$key.pub" ] || echo "$public" >"$key.pub"
  elif [ ! -f "$key.pub" ]; then [ -f "$key" ] || unused="$unused $type"
  elif [ ! -f "$key" ] || ssh-keygen -y -P '' -f "$key" 2>&1 | grep -q passphrase; then locked="$locked $type"; fi
done
# shellcheck disable=SC2086 # lists of types
set -- $wanted $usable $locked $unused
type=${1:?no key in ~/.ssh can be read}
key=~/.ssh/id_$type
[ -f "$key" ] || [ -f "$key.pub" ] || [ -n "$locked" ] || ssh-keygen -q -t "$type" -N '' -f "$key"
print_key() { [ ! -f "$1.pub" ] || awk '{ print "authorized_keys", $0 }' "$1.pub"; }
if [ -n "$wanted" ]; then print_key "$key"; exit; fi
print_key "$key"
# Playbooks and fence devices name id_ed25519. So an account without keys also gets that one, unless FIPS forbids it, and the key of the
# newest type is always authorized.
[ -n "$usable$locked" ] || [ -f ~/.ssh/id_ed25519 ] || ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519 2>/dev/null
for newest in ed25519 ecdsa rsa; do [ ! -f ~/.ssh/"id_$newest.pub" ] || break; done
[ "$newest" = "$type" ] || print_key ~/.ssh/"id_$newest"
