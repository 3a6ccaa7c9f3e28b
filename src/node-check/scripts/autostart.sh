# FILE...: prints `INDEX NAME` for each of these virtual machines that libvirt starts at boot.
i=0
[ -z "$(ls /etc/libvirt/qemu/autostart)" ] || for file; do
  name=$(timeout 2 sed -n 's|.*<name>\(.*\)</name>.*|\1|p' -- "$file" | head -n 1)
  [ ! -e "/etc/libvirt/qemu/autostart/$name.xml" ] || echo "$i $name"
  i=$((i + 1))
done
