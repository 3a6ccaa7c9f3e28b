# Prints the path of sbd's settings, the time of its last start or stop, and then those settings.
systemctl show -p EnvironmentFiles -p StateChangeTimestamp sbd | {
  path='' since=''
  while IFS='=' read -r name value; do
    case $name in
      EnvironmentFiles) path=${path:-${value%% *}} ;;
      StateChangeTimestamp) since=$value ;;
    esac
  done
  printf '%s\n' "$path" "$since"
  [ ! -e "$path" ] || cat "$path"
}
