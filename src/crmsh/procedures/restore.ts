/** `cluster restore`: reads the backup, has new hosts set up if necessary, and restores the secrets and the configuration. */

import { type ProcedureClient, type ProcedureResult, performWrite } from '../../client/procedure.ts';
import { runSteps, type Steps } from '../../client/procedure-runner.ts';
import { expectDefined } from '../../core/base/assert.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { instant } from '../../core/base/time.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { findValue, parseDocument, type Section } from '../../core/corosync/document.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { formatNames } from '../../planning/base/names.ts';
import { createWrite } from '../../planning/change.ts';
import { judgePlan } from '../../planning/plan.ts';
import { hasResources } from '../../planning/procedures/restore/restore.ts';
import {
  createRestoredCib,
  decideRestore,
  giveRestoreBack,
  RESTORE_ADVICE,
  type RestoreAction,
  type RestoreGoal,
} from '../../planning/procedures/restore/steps.ts';
import type { Cause } from '../../planning/risks/finding.ts';
import { readInputFile } from '../../system/input-file.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { listHostFindings } from '../agents/before-write.ts';
import { type AdmittedChange, admitPlan } from '../cib/admit.ts';
import {
  markProcedure,
  parseTimeout,
  reportResult,
  requireLiveCluster,
  WAIT_OPTIONS,
  withClient,
} from '../cib/client.ts';
import { printPlan, queryDurations } from '../cib/plan.ts';
import { formatLocalTime } from '../history/local-time.ts';
import { type ClusterHost, COROSYNC_CONF, selectHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { parseOptions, runWithAnswers } from '../setup/arguments.ts';
import { type Backup, parseBackup, readContent, type SavedFile, selectHost } from './backup-file.ts';
import { isSecretFile, nameSecrets, readFiles, writeFiles } from './host-files.ts';
import { describeInstallation, prepareHosts } from './restore-hosts.ts';
import { installHosts } from './restore-install.ts';
import { admitReplacement } from './restore-stopped.ts';

interface Restore {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly backup: Backup;
  readonly cib: XmlElement;
  readonly corosync: Section;
  readonly isPlan: boolean;
  /** The option `--erase`: a host with a stopped cluster counts as a new host. */
  readonly erases: boolean;
  readonly timeoutMs: number;
}

export async function restoreBackup(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = session.accept(
    parseOptions(words, {
      ...WAIT_OPTIONS,
      yes: { type: 'boolean', short: 'y' },
      erase: { type: 'boolean' },
    }),
  );
  if (parsed === undefined) return false;
  const [path, ...others] = parsed.positionals;
  if (path === undefined || others.length > 0) return session.error('usage: restore FILE');
  const timeoutMs = session.accept(parseTimeout(parsed.values.timeout));
  if (timeoutMs === undefined || !requireLiveCluster(session)) return false;
  const content = await readBackup(session, path);
  if (isExpectedFailure(content)) return session.error(`cannot restore ${path}: ${content.message}`);
  const created = formatLocalTime(instant(Date.parse(content.backup.created)));
  session.writeLine(
    `Backup of the cluster ${findValue(content.corosync, 'totem.cluster_name')} from ${created}`,
  );
  return runWithAnswers(session, parsed.values.yes, () =>
    withClient(session, async client => {
      const { plan: isPlan = false, erase: erases = false } = parsed.values;
      const restore = { session, client, ...content, isPlan, erases, timeoutMs };
      return (await isRunning(restore)) ? restoreRunningCluster(restore) : restoreHosts(restore);
    }),
  );
}

async function readBackup(session: Session, path: string) {
  const input = readInputFile(path);
  if (!input.ok) return failWith(input.message);
  const backup = parseBackup(input.text);
  if (isExpectedFailure(backup)) return backup;
  const file = backup.hosts[0]?.files.find(({ path }) => path === COROSYNC_CONF);
  const { document: corosync, problems } = parseDocument(readContent(file));
  if (problems.length > 0 || readNodes(corosync).length === 0 || Number.isNaN(Date.parse(backup.created)))
    return failWith('it is damaged: it has no date, or no valid corosync.conf');
  const cib = parseXml(backup.cib);
  if (!cib.ok) return failWith(`its configuration is damaged: ${cib.message}`);
  const [error] = await session.validate(cib.root);
  return error === undefined
    ? { backup, cib: cib.root, corosync }
    : failWith(`its configuration is not valid: ${error}`);
}

/** Whether this host is a node of the backup's cluster. An empty cluster with missing nodes is a restore that was interrupted. */
async function isRunning({ session, corosync }: Restore): Promise<boolean> {
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  await session.close();
  if (!reply.ok || reply.output === undefined) return false;
  const { options, nodes } = readClusterStatus({ cib: reply.output, now: instant(Date.now()) });
  if (options.values.get('cluster-name') !== findValue(corosync, 'totem.cluster_name')) return false;
  return (
    hasResources(reply.output) || nodes.filter(({ online }) => online).length >= readNodes(corosync).length
  );
}

const confirmRestore = async ({ session, client }: Restore): Promise<boolean> =>
  ((await session.confirm('Restore')) && !client.isInterrupted()) ||
  session.error('not confirmed; nothing was changed (-y confirms)');

async function restoreHosts(restore: Restore): Promise<boolean> {
  const { session, client, backup, corosync, isPlan } = restore;
  const installation = await prepareHosts(session, { backup, corosync, isPlan });
  if (!installation) return false;
  if (!restore.erases && !(await admitReplacement(session, installation, restore.cib))) return false;

  const services = formatNames(Object.keys(backup.census)) || 'no service';
  const steps = [
    ...describeInstallation(installation),
    `restore the configuration, and wait for ${services}`,
  ];
  session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
  for (const warning of createRestoredCib(emptyCib(), restore.cib).warnings) session.warn(warning);
  if (isPlan) return reportResult(session, { outcome: 'done', lines: ['No host has been changed.'] });
  if (!(await confirmRestore(restore))) return false;
  const installed = await installHosts(session, client, installation);
  if (!reportResult(session, installed)) return false;
  const restored =
    (await refuseForGalera(restore)) ??
    (await restoreCib(restore, { confirmed: undefined, updates: [], unreadNodes: [] }));
  // The hosts have been changed, so it is too late for a refusal.
  const failure = {
    outcome: 'failed',
    lines: [...restored.lines, `no service runs yet: ${RESTORE_ADVICE}`],
  } as const;
  return reportResult(session, restored.outcome === 'refused' ? failure : restored);
}

/** The data and the addresses of new hosts are not those with which the cluster of the backup has run. */
const isOfNewHosts = (cause: Cause): boolean => cause === 'own-databases' || cause === 'locked-out-node';

/** The recipe that settles these harms needs the running cluster. So they are found only after its start. */
async function refuseForGalera({
  session,
  client,
  cib: saved,
}: Restore): Promise<ProcedureResult | undefined> {
  const { cib: before } = await client.readInput();
  const { cib: after } = createRestoredCib(before, saved);
  const isInspected = ({ agent }: ResourceStatus): boolean => agent?.type === 'galera';

  const findings = await listHostFindings(session, { before, after, isInspected });
  const lines = findings
    .filter(({ cause }) => isOfNewHosts(cause) || cause === 'silent-host')
    .map(({ message }) => message);
  return lines.length === 0 || session.options.force ? undefined : { outcome: 'refused', lines };
}

async function restoreRunningCluster(restore: Restore): Promise<boolean> {
  const { session, client, cib: saved, isPlan } = restore;
  const input = await client.readInput();
  const { cib, kept, warnings } = createRestoredCib(input.cib, saved);
  const admitted = await admitRestore(session, input, cib);
  if (admitted === undefined) return false;
  const hosts = session.accept(await selectHosts(session, []));
  const comparisons = hosts && session.accept(await compareFiles(restore, hosts));
  if (comparisons === undefined) return false;
  printPlan(session, admitted.plan);
  for (const warning of warnings) session.warn(warning);
  const print = (title: string, lines: readonly string[]) =>
    lines.length > 0 && session.writeLine([`${title}:`, ...lines].join('\n  '));
  const updates = comparisons.filter(({ secrets }) => secrets.length > 0);
  print(
    'Secrets to restore',
    updates.map(
      ({ host, secrets }) => `${host.name}: ${nameSecrets(secrets).join(', ') || 'their checksums'}`,
    ),
  );
  print('These differ from the backup, and stay', [
    ...kept,
    ...new Set(comparisons.flatMap(({ others }) => others.map(({ path }) => path))),
  ]);
  if (isPlan) return reportResult(session, { outcome: 'done', lines: ['The cluster has not been changed.'] });
  const isChanged = updates.length > 0 || admitted.write !== undefined;
  if (isChanged && !(await confirmRestore(restore))) return false;
  const unreadNodes = comparisons.flatMap(({ host, mayLackSecrets }) => (mayLackSecrets ? host.name : []));
  return reportResult(session, await restoreCib(restore, { confirmed: input, updates, unreadNodes }));
}

/** Prints errors. A restore is an emergency, so a host that does not answer cannot prevent it. */
async function admitRestore(
  session: Session,
  input: ScheduleInput,
  after: XmlElement,
): Promise<AdmittedChange | undefined> {
  const errors = await session.validate(after);
  for (const error of errors) session.error(error);
  if (errors.length > 0) return undefined;

  // On new hosts, the harms of the backup are old ones: its cluster has run with them.
  const isNew = !hasResources(input.cib);
  const waives = (cause: Cause): boolean =>
    cause === 'silent-host' || (isNew && cause !== 'no-quorum' && !isOfNewHosts(cause));

  const judged = judgePlan(input, after, { durations: await queryDurations(session) });
  const write = createWrite(input.cib, after);
  return admitPlan(session, { ...judged, before: input.cib, after, write, isFromText: true }, { waives });
}

/** The files of the backup that a host lacks, or has with another content. */
interface Comparison {
  readonly host: ClusterHost;
  readonly secrets: readonly SavedFile[];
  readonly others: readonly SavedFile[];
  /** The host does not answer. */
  readonly mayLackSecrets?: boolean;
}

async function compareFiles(
  { session, backup }: Restore,
  hosts: readonly ClusterHost[],
): Promise<readonly Comparison[] | Failure> {
  const comparisons: Comparison[] = [];
  for (const host of hosts) {
    const { files, failure } = await readFiles(session, host);
    if (files === undefined) {
      const problem = `cannot read the files of ${host.name}: ${describeFailure(failure)}`;
      if (host.host === undefined) return failWith(problem);
      session.warn(`${problem}. It does not get the secrets; run "cibsecret sync" when it is back`);
      const mayLackSecrets = nameSecrets(selectHost(backup, host.name).files).length > 0;
      comparisons.push({ host, secrets: [], others: [], mayLackSecrets });
      continue;
    }
    const contents = new Map(files.map(({ path, content = '-' }) => [path, content]));
    const differing = selectHost(backup, host.name).files.filter(
      ({ path, content = '-' }) => contents.get(path) !== content,
    );
    const others = differing.filter(file => file.content !== undefined && file.path.startsWith('/etc/'));
    comparisons.push({ host, secrets: differing.filter(isSecretFile), others });
  }
  return comparisons;
}

function restoreCib(
  { session, client, backup, cib: saved, timeoutMs }: Restore,
  {
    updates,
    ...plan
  }: Pick<RestoreGoal, 'confirmed' | 'unreadNodes'> & { readonly updates: readonly Comparison[] },
): Promise<ProcedureResult> {
  const goal = {
    ...plan,
    saved,
    census: backup.census,
    timeoutMs,
    outdatedNodes: updates.map(({ host }) => host.name),
  };
  const steps: Steps<ScheduleInput, RestoreAction> = {
    observe: client.readInput,
    decide: (input, past) => decideRestore(input, goal, past),
    perform: action => {
      if (action.kind !== 'secrets') return performWrite(client, action);
      const update = expectDefined(
        updates.find(({ host }) => host.name === action.node),
        'a host',
      );
      return writeFiles(session, update.host, update.secrets);
    },
    giveBack: (input, past) => giveRestoreBack(input, goal, past),
    advice: RESTORE_ADVICE,
  };
  return markProcedure(session, client, 'crm cluster restore', marked => runSteps(marked, steps, goal));
}
