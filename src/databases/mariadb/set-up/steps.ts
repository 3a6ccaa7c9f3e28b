/** The steps of the scripts mariadb and mariadb-takeover on one host. */
import { existsSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { measureDisk, readText } from '../../../agents/files.ts';
import { expectDefined } from '../../../core/base/assert.ts';
import { STAMP_FILE } from '../../../core/mariadb/files.ts';
import { listRefusedOptions } from '../../../core/mariadb/server-options.ts';
import type { Mark } from '../../../core/replication/position.ts';
import type { Job, ServerFacts, Step } from '../../job.ts';
import { locateKeptData } from '../../kept-data.ts';
import { hasDatabase, hasOwnTables, listTableFiles } from '../../mariadb-common/data-files.ts';
import {
  adoptData,
  classifyData,
  giveUpData,
  isGivenUp,
  listDataEntries,
  REPLACE_FILE,
  readStamp,
} from '../data-folder.ts';
import type { Instance } from '../instance.ts';
import { measureEntries } from '../new-copy/exchange.ts';
import { deleteSideFile, readSideFile, writeSideFile } from '../side-files.ts';
import { findInstallation, type Installation } from './installation.ts';
import { findFileOf, locateOwnFile, trustsCreators, writeOwnOptions } from './own-options.ts';

/**
 * - `audit` returns the reasons for which the data cannot become the first copy. It starts a stopped server without any client.
 * - `admit` writes the secret and the file of options. The server can be running.
 * - `give-up` lets the agent replace the data.
 * - `drop-mark` lets the agent promote a copy that has lost commits.
 *
 * `lead`, `follow` and `replace` include `admit`. `replace` only gives the data up: the agent moves them when the new copy is complete.
 */
export type MariaDbStep = Step | 'audit' | 'admit' | 'give-up' | 'drop-mark';

/** `values.secret` is the same for all hosts. `values.domain` names the database that `lead` begins. */
export interface MariaDbJob extends Omit<Job, 'step' | 'salt'> {
  readonly step: MariaDbStep;
}

/** With `hasData`, the agent does not replace the data by itself. */
export interface MariaDbFacts extends ServerFacts {
  readonly version: string;
  readonly socket: string;
  readonly log: string;
  readonly port: string;
  /** Absent if no file sets it. */
  readonly binding?: { readonly addresses: string; readonly file: string } | undefined;
  /** Each is a sentence with its remedy. */
  readonly refusedOptions: readonly string[];
  /** The same for the data, if they are to become the first copy. */
  readonly dataProblems: readonly string[];
  /** Besides those of each installation. */
  readonly hasOwnTables: boolean;
  readonly isGivenUp: boolean;
  /** The database of which the agent has written a copy here, as in the record. */
  readonly system?: string | undefined;
  /** The set-up has adopted these data, and the agent has not started them yet. */
  readonly isUnstarted: boolean;
  readonly mark?: Mark | undefined;
  /** The secret of the agent. */
  readonly password?: string | undefined;
  readonly hasBinaryLog: boolean;
  /** The set-up sets `log_bin_trust_function_creators`. */
  readonly trustsCreators: boolean;
  /** Without these, the server is as before the set-up. */
  readonly addedFiles: readonly string[];
  readonly dataBytes: number;
  readonly freeBytes: number;
}

export interface Audit {
  readonly objections: readonly string[];
}

function listDataProblems(instance: Instance): readonly string[] {
  const { data, account } = instance;
  if (readSideFile(instance, 'exchange') !== undefined)
    return [`the exchange of the data in ${data} for a new copy is unfinished`];
  if (!hasDatabase(data)) return [`there is no database in ${data}`];

  const [linkedTable] = listTableFiles(data, 'isl');
  const isUnprepared = /^backup_type = (?:full-backuped|incremental)/m.test(
    readText(join(data, 'xtrabackup_checkpoints')) ??
      readText(join(data, 'mariadb_backup_checkpoints')) ??
      '',
  );
  const hasOtherOwner = [data, join(data, 'mysql')].some(path => statSync(path).uid !== account.uid);
  return [
    ...(linkedTable === undefined
      ? []
      : [
          `a new copy replaces only ${data}, and the table of ${linkedTable} has a DATA DIRECTORY; create each such table again without it`,
        ]),
    ...(isUnprepared
      ? [`${data} has a backup that is not prepared; restore it again after "mariadb-backup --prepare"`]
      : []),
    ...(hasOtherOwner
      ? [`MariaDB does not own its data; "chown -R ${account.uid}:${account.gid} ${data}" corrects that`]
      : []),
  ];
}

/** No copy includes the binary logs and the relay logs. */
const measureCopy = (instance: Instance): number =>
  measureEntries(
    instance,
    listDataEntries(instance).filter(name => !/\.\d{6,}$/.test(name)),
  );

function inspect(installation: Installation): MariaDbFacts {
  const { instance, mainFile, configured, version } = installation;
  const { data, socket, log } = instance;
  const { bind_address: addresses, port = '3306' } = configured;

  return {
    isRunning: installation.isRunning(),
    hasData: classifyData(instance) !== 'replaceable',
    dataFolder: data,
    keptFolder: locateKeptData(data).keptFolder,
    starters: installation.listStarters(),
    version,
    socket,
    log,
    port,
    binding: addresses ? { addresses, file: findFileOf(mainFile, 'bind_address') } : undefined,
    refusedOptions: listRefusedOptions(configured, data),
    dataProblems: listDataProblems(instance),
    hasOwnTables: hasOwnTables(data),
    isGivenUp: isGivenUp(instance),
    system: readStamp(instance)?.domain.toString(),
    isUnstarted: readStamp(instance)?.initialState !== undefined,
    mark: readSideFile(instance, 'mark'),
    password: readSideFile(instance, 'secret'),
    hasBinaryLog: configured.log_bin !== undefined,
    trustsCreators: trustsCreators(configured),
    addedFiles: [locateOwnFile(mainFile), join(data, STAMP_FILE), join(data, REPLACE_FILE)],
    dataBytes: measureCopy(instance),
    freeBytes: measureDisk(existsSync(data) ? data : dirname(data)).free,
  };
}

/** The secret is last: a host with it counts as prepared. */
function admit(installation: Installation, { values }: MariaDbJob): void {
  writeOwnOptions(installation);
  writeSideFile(installation.instance, 'secret', expectDefined(values?.secret, 'the secret'));
}

function requireStop({ isRunning }: Installation): void {
  if (isRunning()) throw new Error('something has started MariaDB again; repeat the command');
}

async function lead(installation: Installation, job: MariaDbJob): Promise<void> {
  requireStop(installation);

  // A client can have created a table since the plan. The recovery of a crash also needs the former binary log, so it precedes the options.
  const [objection] = await installation.audit();
  if (objection !== undefined) throw new Error(objection);

  admit(installation, job);
  adoptData(installation.instance, Number(expectDefined(job.values?.domain, 'the domain')));
}

function follow(installation: Installation, job: MariaDbJob): void {
  requireStop(installation);
  admit(installation, job);

  // The mark of an earlier database would prevent each promotion, also beside an empty folder.
  if (job.step === 'replace') giveUpData(installation.instance);
  else deleteSideFile(installation.instance, 'mark');
}

export async function performMariaDbJob(
  job: MariaDbJob,
  installation: Installation = findInstallation(job.parameters),
): Promise<MariaDbFacts | Audit | undefined> {
  const { step } = job;
  if (step === 'inspect') return inspect(installation);
  if (step === 'audit') return { objections: await installation.audit() };

  if (step === 'stop') await installation.stopServer();
  else if (step === 'admit') admit(installation, job);
  else if (step === 'give-up') giveUpData(installation.instance);
  else if (step === 'drop-mark') deleteSideFile(installation.instance, 'mark');
  else if (step === 'lead') await lead(installation, job);
  else if (step === 'follow' || step === 'replace') follow(installation, job);
  else throw new Error(`MariaDB has no step "${step}"`);
  return undefined;
}
