# PATH...: prints `INDEX FOLDER` for each present mount of these disks. That opens neither a disk nor a folder.
i=0
for path; do
  findmnt --list --noheadings --output TARGET --source "$path" | sed "s/^/$i /"
  i=$((i + 1))
done
