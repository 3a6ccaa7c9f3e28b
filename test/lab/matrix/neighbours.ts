/** The events around a healthy service on an ordinary day. The matrix treats each like a fault. */
import type { Fault } from './fault.ts';

/** With its stop and its start, a pause fits between two monitors. */
export const PAUSE_SECONDS = 5;
/** Longer than each stop timeout. */
export const BACKGROUND_JOB = 'setsid sleep 200 </dev/null >/dev/null 2>&1 &';

/** The service is moved while a program that does not belong to it uses it. */
export const moveBeside = (script: string): Fault => ({
  onHost: `systemd-run --quiet --collect -p RuntimeMaxSec=200 bash -c '${script}' && sleep 1`,
  moves: 1,
});

/** The clients have sent half of a request. */
export const moveWithClients = (port: number): Fault =>
  moveBeside(`for fd in 3 4 5 6; do (printf "GET /"; sleep 200) >/dev/tcp/127.0.0.1/${port} & done; wait`);

/**
 * For a server that drops such a client after 20 s, and waits for that in its stop. New clients keep arriving, or the outage would be
 * the shorter, the later the manager begins the stop.
 */
export const moveWithNewClients = (port: number): Fault =>
  moveBeside(
    `while exec 3>/dev/tcp/127.0.0.1/${port}; do (printf "GET /"; sleep 30) >&3 & sleep 2; done; wait`,
  );

/** As the hooks of certbot, or a cold backup. Such a script does not look at the cluster. */
export const pause = ({
  stop,
  work = `sleep ${PAUSE_SECONDS}`,
  start,
}: {
  stop: string;
  work?: string;
  start: string;
}): Fault => ({
  onHost: `${stop} && { ${work}; ${start} || true; } >/dev/null 2>&1`,
  isBetweenMonitors: true,
});

/** Installs a package with these maintainer scripts. With a database of its own, it waits for no other cell. */
export const upgrade = (scripts: { preinst?: string; postinst: string }): Fault => ({
  onHost: `set -e; cd $(mktemp -d); mkdir -p shop/DEBIAN database
    printf '%s\\n' 'Package: shop' 'Version: 2' 'Architecture: all' 'Maintainer: nobody' 'Description: shop' >shop/DEBIAN/control
    ${Object.entries(scripts)
      .map(([name, text]) => `printf '#!/bin/sh\\n%s\\n' '${text}' >shop/DEBIAN/${name}`)
      .join('\n')}
    chmod +x shop/DEBIAN/p*; dpkg-deb -Znone -b shop; dpkg --admindir=$PWD/database -i shop.deb`,
});

export const rotate = ({ log, reopen }: { log: string; reopen: string }): Fault => ({
  onHost: `cd $(mktemp -d); printf '%s\\n' '${log} {' 'rotate 2' create postrotate '${reopen}' endscript } >rules
    logrotate --force --state state rules`,
});
