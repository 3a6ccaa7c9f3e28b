# The arguments of package-manager.sh. Changes nothing, and downloads the files for the installation.
export LC_ALL=C
. ./package-manager.sh
# shellcheck disable=SC2086 # several words
case $manager in
  apt-get) run_apt -s install "$@" && run_apt -qq --download-only install "$@" ;;
  dnf) run_dnf --setopt=tsflags=test install "$@" ;;
  # The first run prints its errors as text.
  zypper) zypper --non-interactive $zypper_install --download-only "$@" && zypper --non-interactive --xmlout $zypper_install --dry-run "$@" ;;
esac
