# DISK [keep-header]: a disk counts as free only if each program has examined it.
fail() { printf '%s\n' "$1" >&2; exit 1; }
head -c 1M "$1" >/dev/null || fail 'it cannot be read'
# blkid has the status 2 for an empty disk, but also for one that it cannot read. With the signatures of two file systems, it prints no
# type and has the status 8.
found=$(blkid -p "$1")
status=$?
! echo "$found status $status" | grep -Eq ' (PT)?TYPE=| status 8$' || fail "it contains other data; \"wipefs -a $1\" deletes them"
[ $status = 0 ] || [ $status = 2 ] || fail 'blkid has failed, so it may contain other data'
# `sbd dump` also fails for a slow disk that has a header.
[ -z "$2" ] || ! head -c 8 "$1" | grep -q SBD_SBD_ || fail 'it has a header of sbd'
