# ALIAS-FOLDER DEB-ALIAS-VERSION RPM-ALIAS-VERSION PACKAGE...: finds the package manager, and prints its name. Leaves the words for it in "$@".
aliases=$1 deb_alias=$2 rpm_alias=$3
shift 3
for manager in apt-get dnf zypper ''; do ! command -v "$manager" >/dev/null || break; done
[ -n "$manager" ] || { echo 'this host has neither apt, dnf nor zypper' >&2; exit 1; }
echo "package manager: $manager"
tools=pacemaker-cli
[ "$manager" != apt-get ] || tools=pacemaker-cli-utils

run_apt() { apt-get -y --allow-downgrades "$@"; }
# Without the last option, dnf also removes the packages that only Pacemaker has required, such as the resource agents.
run_dnf() { dnf -y --allowerasing --setopt=clean_requirements_on_remove=False "$@"; }
# shellcheck disable=SC2034 # for the scripts that include this one
zypper_install='install --force-resolution --oldpackage --allow-unsigned-rpm'

# NAME: prints the word for the distribution's package, where that name alone means our alias.
# Without an original, the impossible version makes the package manager fail.
select_original() {
  [ -d "$aliases" ] || { echo "$1"; return; }
  case $manager in
    apt-get) apt-cache madison "$1" | awk -v alias="$deb_alias" '$3 != alias && !/backports|Sources$/ { print $1 "=" $3; exit }' ;;
    dnf) dnf -q repoquery --latest-limit 1 --queryformat '%{name}-%{evr}\n' "$1" | head -n 1 ;;
    zypper) echo "$1<$rpm_alias" ;;
  esac | grep . || echo "$1=none"
}

# The name `pacemaker` means the distribution's package, with its tools.
case " $* " in *"$tools"*) ;; *' pacemaker '*) set -- "$@" "$tools" ;; esac
for word; do
  shift
  case $word in pacemaker | "$tools") word=$(select_original "$word") ;; esac
  set -- "$@" "$word"
done
