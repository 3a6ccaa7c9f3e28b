/** `cluster restore`: reads the backup, has new hosts set up if necessary, and restores the secrets and the configuration. */

import { type ProcedureClient, type ProcedureResult, writeWithRetries } from '../../client/procedure.ts';
import { INTERRUPTED, Waiter } from '../../client/procedure-runner.ts';
import { instant } from '../../core/base/time.ts';
import { readNodes } from '../../core/corosync/configuration.ts';
import { findValue, parseDocument, type Section } from '../../core/corosync/document.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, element, withAttribute, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { createWrite } from '../../planning/change.ts';
import { formatNames } from '../../planning/names.ts';
import { createPlan } from '../../planning/plan.ts';
import { listShortages, reduceCensus } from '../../planning/procedures/census.ts';
import { describeActivity, findTrouble, listFailureKeys } from '../../planning/procedures/outlook.ts';
import { hasResources, restoreConfiguration } from '../../planning/procedures/restore.ts';
import { readInputFile } from '../../system/input-file.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { formatLocalTime } from '../history/local-time.ts';
import { type ClusterHost, COROSYNC_CONF, selectHosts } from '../hosts/cluster-hosts.ts';
import { parseOptions, runWithAnswers } from '../setup/arguments.ts';
import { printPlan, queryDurations } from '../shell/plan.ts';
import type { Session } from '../shell/session.ts';
import { warnOfRisks } from '../shell/side-effects.ts';
import { type Backup, parseBackup, readContent, type SavedFile, selectHost } from './backup-file.ts';
import { readTimeout, reportResult, requireLiveCluster, WAIT_OPTIONS, withClient } from './client.ts';
import { isSecretFile, nameSecrets, readFiles, writeFiles } from './host-files.ts';
import { describeInstallation, installHosts, prepareHosts } from './restore-hosts.ts';

interface Restore {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly backup: Backup;
  readonly cib: XmlElement;
  readonly corosync: Section;
  readonly isPlan: boolean;
  readonly timeoutMs: number;
}

export async function restoreBackup(session: Session, words: readonly string[]): Promise<boolean> {
  const parsed = parseOptions(session, words, { ...WAIT_OPTIONS, yes: { type: 'boolean', short: 'y' } });
  if (parsed === undefined) return false;
  const [path, ...others] = parsed.positionals;
  if (path === undefined || others.length > 0) return session.error('usage: restore FILE');
  const timeoutMs = readTimeout(session, parsed.values.timeout);
  if (timeoutMs === undefined || !requireLiveCluster(session)) return false;
  const content = await readBackup(session, path);
  if ('problem' in content) return session.error(`cannot restore ${path}: ${content.problem}`);
  const created = formatLocalTime(instant(Date.parse(content.backup.created)));
  session.writeLine(
    `Backup of the cluster ${findValue(content.corosync, 'totem.cluster_name')} from ${created}`,
  );
  return runWithAnswers(session, parsed.values.yes, () =>
    withClient(session, async client => {
      const restore = { session, client, ...content, isPlan: parsed.values.plan === true, timeoutMs };
      return (await isRunning(restore)) ? restoreRunningCluster(restore) : restoreHosts(restore);
    }),
  );
}

async function readBackup(session: Session, path: string) {
  const input = readInputFile(path);
  const backup = input.ok ? parseBackup(input.text) : { problem: input.message };
  if ('problem' in backup) return backup;
  const file = backup.hosts[0]?.files.find(({ path }) => path === COROSYNC_CONF);
  const { document: corosync, problems } = parseDocument(readContent(file));
  if (problems.length > 0 || readNodes(corosync).length === 0 || Number.isNaN(Date.parse(backup.created)))
    return { problem: 'it is damaged: it has no date, or no valid corosync.conf' };
  const cib = parseXml(backup.cib);
  if (!cib.ok) return { problem: `its configuration is damaged: ${cib.message}` };
  const [error] = await session.validate(cib.root);
  return error === undefined
    ? { backup, cib: cib.root, corosync }
    : { problem: `its configuration is not valid: ${error}` };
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
  if (installation === undefined) return false;
  const services = formatNames(Object.keys(backup.census)) || 'no service';
  const steps = [
    ...describeInstallation(installation),
    `restore the configuration, and wait for ${services}`,
  ];
  session.writeLine(['Steps:', ...steps.map((step, i) => `${i + 1}. ${step}`)].join('\n  '));
  if (isPlan) return reportResult(session, { outcome: 'done', lines: ['No host has been changed.'] });
  if (!(await confirmRestore(restore))) return false;
  const isInstalled = await installHosts(session, installation, client.isInterrupted);
  if (client.isInterrupted()) return reportResult(session, INTERRUPTED);
  return reportResult(session, isInstalled ? await restoreCib(restore) : { outcome: 'failed', lines: [] });
}

/** The schema of an empty cluster is that of the backup afterwards. */
function createRestoredCib(present: XmlElement, saved: XmlElement) {
  const schema = attribute(hasResources(present) ? present : saved, 'validate-with');
  return restoreConfiguration(withAttribute(present, 'validate-with', schema), saved);
}

async function restoreRunningCluster(restore: Restore): Promise<boolean> {
  const { session, client, cib: saved, isPlan } = restore;
  const input = await client.readInput();
  const { cib, kept } = createRestoredCib(input.cib, saved);
  const plan = createPlan(input, cib, { durations: await queryDurations(session) });
  const problems = [
    ...plan.problems.map(({ object, message }) => `${object}: ${message}`),
    ...(await session.validate(cib)),
  ];
  if (problems.length > 0) return reportResult(session, { outcome: 'refused', lines: problems });
  const comparisons = await compareFiles(restore);
  if (comparisons === undefined) return false;
  printPlan(session, plan);
  warnOfRisks(session, plan.risks);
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
  const isChanged = updates.length > 0 || createWrite(input.cib, cib) !== undefined;
  if (isChanged && !(await confirmRestore(restore))) return false;
  for (const { host, secrets } of updates) {
    session.writeLine(`write the secrets on ${host.name}`);
    if (!(await writeFiles(session, host, secrets)))
      return reportResult(session, { outcome: 'failed', lines: [] });
  }
  return reportResult(session, client.isInterrupted() ? INTERRUPTED : await restoreCib(restore));
}

/** The files of the backup that each host lacks, or has with another content. Prints errors. */
async function compareFiles({ session, backup }: Restore) {
  const hosts = await selectHosts(session, []);
  const comparisons: { host: ClusterHost; secrets: readonly SavedFile[]; others: readonly SavedFile[] }[] =
    [];
  for (const host of hosts ?? []) {
    const { files, failure } = await readFiles(session, host);
    if (files === undefined) {
      const problem = `cannot read the files of ${host.name}: ${describeFailure(failure)}`;
      if (host.host === undefined) return session.error(problem) || undefined;
      session.warn(`${problem}. It does not get the secrets; run "cibsecret sync" when it is back`);
      continue;
    }
    const contents = new Map(files.map(({ path, content = '-' }) => [path, content]));
    const differing = selectHost(backup, host.name).files.filter(
      ({ path, content = '-' }) => contents.get(path) !== content,
    );
    const others = differing.filter(file => file.content !== undefined && file.path.startsWith('/etc/'));
    comparisons.push({ host, secrets: differing.filter(isSecretFile), others });
  }
  return hosts && comparisons;
}

/** Agents elect a primary in their monitors, so an idle cluster can still make progress. */
const MAX_IDLE_MS = 120_000;

async function restoreCib({ client, backup, cib: saved, timeoutMs }: Restore): Promise<ProcedureResult> {
  client.report('restore the configuration');
  const before = await client.readInput();
  const schema = attribute(createRestoredCib(before.cib, saved).cib, 'validate-with');
  if (schema !== attribute(before.cib, 'validate-with'))
    await client.request({
      kind: 'cib',
      operation: 'modify',
      input: element('cib', { 'validate-with': schema }),
    });
  const refusal = await writeWithRetries(client, ({ cib }) =>
    createWrite(cib, restoreConfiguration(cib, saved).cib),
  );
  if (refusal !== undefined)
    return { outcome: 'failed', lines: [`the cluster refused the configuration: ${refusal}`] };
  const knownFailures = listFailureKeys(readClusterStatus(before));
  const waiter = new Waiter(client, timeoutMs);
  for (let busyAt = client.elapsedMs(); ; ) {
    const present = schedule(await client.readInput());
    const activity = describeActivity(present);
    const shortages = listShortages(present.status, reduceCensus(backup.census));
    if (activity !== undefined) busyAt = client.elapsedMs();
    else if (shortages.length === 0)
      return {
        outcome: 'done',
        lines: ['The backup is restored, and all services that ran at its time run.'],
      };
    else {
      const trouble = findTrouble(present.status, knownFailures);
      if (trouble !== undefined || client.elapsedMs() > busyAt + MAX_IDLE_MS)
        return {
          outcome: 'failed',
          lines: [
            `the backup is restored, but not all services run: ${shortages.join(', ')}`,
            trouble ?? '"crm_resource --why" has the reasons',
          ],
        };
    }
    const end = await waiter.wait(activity ?? formatNames(shortages));
    if (end !== undefined) return end;
  }
}
