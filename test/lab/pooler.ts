/** The guide's PgBouncer on the last host, and the script with which a gate pauses it. */
import type { Hosts } from './hosts.ts';
import { readPage, splitParts } from './manual.ts';

export const PGBOUNCER = '/usr/sbin/pgbouncer';

export const POOLER_SECTION = 'operating/postgresql-changes.md#a-pooler-that-waits';

/** Installs both. Returns the other commands of the guide, for node1. */
export async function installPooler(hosts: Hosts) {
  const nodes = hosts.names.slice(0, -1);
  const blocks = [...readPage(POOLER_SECTION).matchAll(/^```sh\n(.*?)^```/gms)].map(([, block]) =>
    block
      .replaceAll('node4', `node${hosts.names.length}`)
      .replaceAll('10.77.0.4', `10.77.0.${hosts.names.length}`),
  );
  const [pooler, script, addition, removal] = splitParts(blocks.join('').split('\n'), nodes);

  for (const { hosts: names, commands } of [pooler, script])
    for (const name of names) await hosts.execute(name, ['set -e', ...commands].join('\n'));
  const [addGate, switchOver] = addition.commands;
  return { addGate, switchOver, removeGate: removal.commands.join(' && ') };
}

export async function isPaused(hosts: Hosts): Promise<boolean> {
  const query =
    "PGPASSWORD=other-secret psql -XAx -h 127.0.0.1 -p 6432 -U gate -c 'SHOW DATABASES' pgbouncer";
  return /^paused\|1$/m.test(await hosts.execute(hosts.names.at(-1), query));
}
