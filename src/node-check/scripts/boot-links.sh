# TARGET...: prints the links through which these targets start units, and the units whose files are links.
# The second folder has the links for /etc/fstab, the third those for init scripts.
for folder in /etc/systemd/system /run/systemd/generator /run/systemd/generator.late; do
  for target; do
    for link in "$folder/$target.target.wants"/* "$folder/$target.target.requires"/*; do [ ! -L "$link" ] || printf 'link %s\n' "$link"; done
  done
done
for link in /etc/systemd/system/*; do [ ! -L "$link" ] || printf 'linked %s\n' "${link##*/}"; done
