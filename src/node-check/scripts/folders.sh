# Prints the file systems of /run and of the CIB. Of several mounts at one folder, the last one counts.
print_last() {
  last=
  while read -r type rest; do last="$type $rest"; done
  echo "$1 $last"
}
findmnt -n -o FSTYPE,USE% -T /run | print_last run
findmnt -n -o FSTYPE,OPTIONS -T /var/lib/pacemaker/cib | print_last cib
