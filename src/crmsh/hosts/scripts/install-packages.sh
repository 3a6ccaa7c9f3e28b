# The arguments of package-manager.sh. Also installs the aliases, if the new package has some.
export DEBIAN_FRONTEND=noninteractive
. ./package-manager.sh

install_packages() {
  # shellcheck disable=SC2086 # several words
  case $manager in
    apt-get)
      # A repaired package can have the version of the installed one.
      case " $*" in *' /'*) set -- --reinstall "$@" ;; esac
      run_apt -o Dpkg::Options::=--force-confold install "$@"
      ;;
    dnf) run_dnf install "$@" ;;
    zypper) zypper --non-interactive $zypper_install "$@" ;;
  esac || return
  [ -d "$aliases" ] || return 0
  if [ "$manager" = apt-get ]; then dpkg --install "$aliases"/*.deb; else rpm --upgrade --replacepkgs "$aliases"/*.rpm; fi
}

# The packages of some distributions start their services at once, but the nodes have to start together. Their scripts also enable or
# disable the unit.
status=0
at_boot=$(systemctl is-enabled pacemaker 2>/dev/null)
systemctl --quiet --runtime mask pacemaker
install_packages "$@" >/var/log/crm-install.log 2>&1 || { status=$?; tail -n 3 /var/log/crm-install.log >&2; }
systemctl --quiet --runtime unmask pacemaker
systemctl daemon-reload
case $at_boot in enabled | disabled) systemctl --quiet "${at_boot%d}" pacemaker ;; esac
exit $status
