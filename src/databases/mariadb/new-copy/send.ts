/** The job of a primary that sends a backup to one node. */
import { once } from 'node:events';
import { request } from 'node:https';
import { pipeline } from 'node:stream/promises';
import { expectDefined } from '../../../core/base/assert.ts';
import { describeError } from '../../../core/base/failure.ts';
import { BINARY_LOG } from '../../../core/mariadb/server-options.ts';
import type { DonorJob } from '../agent/copy-jobs.ts';
import { log } from '../agent/log.ts';
import { AGENT_USER, Client } from '../client.ts';
import { listDataEntries } from '../data-folder.ts';
import type { Instance } from '../instance.ts';
import { awaitProgram, spawnProgram } from '../programs.ts';
import { deriveKey, derivePassword } from '../side-files.ts';
import { BYTES_HEADER, ERROR_TRAILER, KEEPALIVE_MS, STATE_HEADER, TLS_OPTIONS } from './channel.ts';
import { measureEntries } from './exchange.ts';

async function readState(instance: Instance): Promise<string> {
  using client = await Client.open(instance);
  const [row] = await client.query<readonly { readonly state: string }[]>(
    'SELECT @@gtid_binlog_state AS state',
  );
  return row?.state ?? '';
}

/** A backup has no binary log, and no temporary tables. */
const measureBackup = (instance: Instance): number =>
  measureEntries(
    instance,
    listDataEntries(instance).filter(name => !name.startsWith(BINARY_LOG) && name !== 'ibtmp1'),
  );

async function send({ instance, id, host, port }: DonorJob): Promise<void> {
  const options = {
    ...TLS_OPTIONS,
    pskCallback: () => ({ identity: id, psk: deriveKey(instance, 'copy') }),
    // The key takes the place of a certificate.
    checkServerIdentity: () => undefined,
    headers: {
      expect: '100-continue',
      [STATE_HEADER]: await readState(instance),
      [BYTES_HEADER]: measureBackup(instance),
    },
  };
  const upload = request({ ...options, method: 'PUT', host, port, agent: false });
  upload.setSocketKeepAlive(true, KEEPALIVE_MS);
  await once(upload, 'continue');

  const login = [`--socket=${instance.socket}`, `--user=${AGENT_USER}`];
  const backup = spawnProgram(
    instance,
    [
      'mariadb-backup',
      '--no-defaults',
      '--backup',
      '--stream=mbstream',
      `--datadir=${instance.data}`,
      ...login,
    ],
    { stdio: ['ignore', 'pipe', 'pipe'], env: { MYSQL_PWD: derivePassword(instance, 'agent') } },
  );
  const failure = awaitProgram(backup, 'mariadb-backup').then(() => undefined, describeError);

  try {
    await pipeline(expectDefined(backup.stdout, 'a pipe'), upload, { end: false });
    upload.addTrailers({ [ERROR_TRAILER]: encodeURIComponent((await failure) ?? '') });
    await once(upload.end(), 'response');
  } finally {
    // A backup that nobody reads would keep its locks.
    backup.kill('SIGKILL');
  }
}

export async function sendCopy(job: DonorJob): Promise<void> {
  await send(job).catch((error: unknown) =>
    log(job.instance, `the copy to ${job.host} has failed: ${describeError(error)}`),
  );
}
