/** A repository of pgBackRest that all hosts share, and that is at times slow or away. */
import { writeFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { DATA } from '../postgresql.ts';
import { AS_POSTGRES } from '../postgresql-site.ts';
import { HEAL_MS, type Servers } from './servers.ts';

export const CONDITIONS = ['away', 'slow', 'hanging', 'well'] as const;

const BACKREST = `${AS_POSTGRES} pgbackrest --stanza=shop`;
const RESTORED = '/var/lib/postgresql/restored';

export const setCondition = (servers: Servers, condition: (typeof CONDITIONS)[number]): void =>
  writeFileSync(servers.locate('condition'), condition);

/** Returns the settings for the servers. */
export async function createArchive(servers: Servers): Promise<Record<string, string>> {
  const { hosts, client } = servers;
  const repository = servers.locate('repository');
  setCondition(servers, 'well');
  writeFileSync(
    servers.locate('run-pgbackrest'),
    `is() { grep -q $1 ${servers.locate('condition')}; }
    while is hanging; do sleep 1; done
    ! is slow || sleep 10
    ! is away && exec pgbackrest --stanza=shop "$@"`,
  );
  await hosts.execute(client, `install -d -o postgres ${repository}`);
  await hosts.writeFile(
    '/etc/pgbackrest.conf',
    `[global]\nrepo1-path=${repository}\nrepo1-bundle=y\nstart-fast=y\ncompress-type=lz4\nlog-level-file=off\narchive-timeout=120\n[shop]\npg1-path=${DATA}\n`,
  );
  return {
    archive_mode: 'on',
    archive_command: `sh ${servers.locate('run-pgbackrest')} archive-push %p`,
    max_wal_size: '128MB',
  };
}

export async function takeBackup({ hosts }: Servers, primary: string): Promise<void> {
  await hosts.execute(primary, `${BACKREST} stanza-create && ${BACKREST} --type=full backup`);
}

/** On the client's host, with all WAL of the archive. */
const RESTORE = `set -e; rm -rf ${RESTORED}; install -d -o postgres ${RESTORED} /run/postgresql
${BACKREST} --pg1-path=${RESTORED}/data --tablespace-map-all=${RESTORED}/spaces restore
cd ${RESTORED}/data; printf 'fsync = off\\nhot_standby = off\\n' >postgresql.conf; echo 'local all all peer' >pg_hba.conf
${AS_POSTGRES} pg_ctl -D ${RESTORED}/data -l ${RESTORED}/log start
until grep -q ^ready ${RESTORED}/data/postmaster.pid; do test -e ${RESTORED}/data/postmaster.pid; sleep 0.5; done`;

/** The rows that were confirmed before a switch of the WAL, and that a restore still lacks when the servers have had time to archive. */
export async function countUnrestorable(servers: Servers, primary: string): Promise<number> {
  const { hosts, client } = servers;
  const confirmed = servers.readConfirmed();
  // It switches the WAL, and waits for that file.
  await hosts.execute(primary, `${BACKREST} check`);
  for (const end = Date.now() + HEAL_MS / 2; ; await wait(10_000)) {
    const isRestored = await hosts.succeeds(client, RESTORE);
    const missing = isRestored ? await servers.countMissing(client, confirmed) : confirmed.length;
    await hosts.succeeds(client, `${AS_POSTGRES} pg_ctl -D ${RESTORED}/data -m immediate stop`);
    if (missing === 0) return 0;
    if (Date.now() < end) continue;
    console.log(
      await hosts.execute(
        client,
        `tail -n 20 ${RESTORED}/log; find ${servers.locate('repository/archive')} -type f -printf '%.32f\\n' | sort`,
      ),
    );
    return missing;
  }
}
