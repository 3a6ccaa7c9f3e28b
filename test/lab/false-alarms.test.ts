/** Real services in their everyday life, with all options of the executor: no alarm, and few early monitors. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { Cluster } from './cluster.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';

const RESTARTS = 20;
/** Together 15 minutes. */
const SECONDS_PER_RESTART = 45;
const [POSTGRES = '/usr/lib/postgresql/bin'] = globSync('/usr/lib/postgresql/*/bin');
const LOG = '/var/log/pacemaker/pacemaker.log';

/** Counts the runs of Debian's agent. */
const formatWrapper = agent => `#!/bin/sh
[ "$1" != monitor ] || echo >>/run/monitors
exec /usr/lib/ocf/resource.d/heartbeat/${agent} "$@"
`;

const MONITOR = 'op monitor interval=10s timeout=60s op start timeout=120s interval=0';
const CONFIGURATION = `property stonith-enabled=false load-threshold=10000%
rsc_defaults early-monitor=true monitor-retries=1 stop-escalation=kill verify-stop=true
primitive db ocf:lab:pgsql params pgctl=${POSTGRES}/pg_ctl psql=${POSTGRES}/psql pgdata=/srv/db ${MONITOR}
primitive web ocf:lab:nginx params configfile=/etc/web.conf ${MONITOR}
primitive shop systemd:shop ${MONITOR}
`;

/** A regular monitor between a stop and a later start would rightly fail: `executor-options.test.ts` has that pause. */
const EVERYDAY_LIFE = `set -e
for round in $(seq ${RESTARTS}); do
  systemctl restart shop
  for step in $(seq ${SECONDS_PER_RESTART / 3}); do
    ${POSTGRES}/psql -U postgres -Atc 'select 1' >>/run/sessions
    [ $((step % 5)) != 0 ] || kill -HUP $(cat /run/web.pid)
    sleep 3
  done
done
touch /run/finished`;

testOnHosts(
  'sessions of PostgreSQL, reloads of nginx and restarts of a unit cause no alarm',
  1,
  async (hosts, context) => {
    const run = command => hosts.execute('node1', command);
    const count = async command => Number(await run(`${command} | wc -l`));
    for (const agent of ['pgsql', 'nginx'])
      await hosts.writeFile(`/usr/lib/ocf/resource.d/lab/${agent}`, formatWrapper(agent));
    await hosts.writeFile(
      '/etc/web.conf',
      'pid /run/web.pid;\nerror_log /var/log/web.log;\nevents {}\nhttp { server { listen 8080; } }\n',
    );
    await hosts.writeFile('/etc/systemd/system/shop.service', '[Service]\nExecStart=/bin/sleep 7777\n');
    await hosts.writeFile('/root/services.crm', CONFIGURATION);
    await hosts.writeFile('/root/life', EVERYDAY_LIFE);
    await run(`chmod +x /usr/lib/ocf/resource.d/lab/*; install -d -o postgres /srv/db /run/postgresql
      cd /; runuser -u postgres -- ${POSTGRES}/initdb --no-sync --auth=trust /srv/db`);
    const cluster = new Cluster(hosts);
    await cluster.start(buildPresentPackage(hosts));
    await run('crm --force configure load update /root/services.crm && crm_resource --wait');
    await run('systemd-run --unit=life sh /root/life');
    while (await hosts.succeeds('node1', 'sleep 20; systemctl is-active life'));
    await run('test -e /run/finished');

    assert.doesNotMatch(await cluster.readStatus(), /<failure /);
    const [early, counted] = [
      await count(`grep 'early monitor of' ${LOG}`),
      await count('cat /run/monitors'),
    ];
    const sessions = await count('cat /run/sessions');
    context.diagnostic(
      `${early} early monitors; ${counted} monitors without those of the unit; ${sessions} sessions`,
    );
    assert.ok(early <= counted / 10);

    // The services were watched all the time.
    await run(
      'kill -9 $(head -n 1 /srv/db/postmaster.pid) $(pgrep -x nginx) $(systemctl show -P MainPID shop)',
    );
    for (const hint of [
      'db: the process .*postgres',
      'web: the process .*nginx',
      'shop: shop.service is failed',
    ])
      await waitUntil(hint, () => hosts.succeeds('node1', `grep -q 'early monitor of ${hint}' ${LOG}`));
  },
  [`${POSTGRES}/initdb`, '/usr/sbin/nginx'],
);
