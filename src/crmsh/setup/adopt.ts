/**
 * `crm cluster adopt`: replaces the cluster manager on all nodes while the services run. It uses only commands that Pacemaker
 * has, too, so it works in both directions. `sbd` continues to run: it does not reset a node whose cluster manager
 * stops in order during maintenance.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { findNodeByName } from '../../core/model/names.ts';
import { attribute, walk, type XmlElement } from '../../core/xml/element.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { readHostFile, writeHostFile } from '../../system/ssh/host-files.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { reportFailures, runOnHosts } from '../hosts/run-on-hosts.ts';
import type { Session } from '../shell/session.ts';
import { waitForNodes } from './cluster-state.ts';
import { installPackages, preparePackages, simulateInstallation } from './packages.ts';
import { ensureAccess } from './ssh-access.ts';
import { checkCluster, checkHosts, checkScheduler } from './takeover-checks.ts';
import {
  compareActiveResources,
  findMaintenanceMode,
  formatTickets,
  listActiveResources,
  listInterventions,
  listNodeAttributes,
  type TakeoverRecord,
} from './takeover-record.ts';
import {
  formatHold,
  formatRemoteAttribute,
  HOLD,
  hasHolds,
  listConnectedNodes,
  RELEASE_HOLDS,
  STAGES,
  type Stage,
} from './takeover-remotes.ts';

/** Has the record while the takeover is in progress, so that a second run can continue it. */
const RECORD_FILE = '/var/lib/pacemaker/takeover.json';

const IDLE_TIMEOUT_SECONDS = 300;
/** Pacemaker waits 20 s for a DC at its first start. */
const START_TIMEOUT_SECONDS = 120;
/** After all probes have finished, their results are in the CIB. */
const RESULT_TIMEOUT_SECONDS = 15;
const POLL_INTERVAL_MS = 1000;

const SET_MAINTENANCE = 'crm_attribute --type crm_config --name maintenance-mode';
const WAIT_UNTIL_IDLE = `crm_resource --wait --timeout=${IDLE_TIMEOUT_SECONDS}`;
/** The executor is a unit of its own in some packages. */
const STOP = 'systemctl stop pacemaker && { systemctl stop pacemaker-execd 2>/dev/null || :; }';
const READ_STATUS = 'crm_mon -1 --output-as=xml';
const START = 'systemctl start pacemaker';
const SIMULATE = `file=$(mktemp) && cibadmin --query >"$file" &&
CIB_file=$file ${SET_MAINTENANCE} --update false >&2 && crm_simulate --xml-file "$file" --simulate --output-as=xml
status=$?; rm -f "$file"; exit $status`;

interface Takeover {
  readonly session: Session;
  readonly hosts: readonly ClusterHost[];
  /** Words for the package manager. */
  readonly packages: readonly string[];
}

interface Step {
  readonly title: string;
  readonly isForRemotes?: boolean;
  /** Prints the error if the step fails. */
  readonly run: (takeover: Takeover, record: TakeoverRecord) => Promise<boolean>;
}

const STEPS: readonly Step[] = [
  {
    title: 'Set maintenance-mode=true, so that the cluster manager leaves all services alone',
    run: beginMaintenance,
  },
  { title: 'Stop the cluster manager on all nodes', run: takeover => runOnAll(takeover, STOP) },
  {
    title: 'Install the packages on all nodes',
    run: ({ session, hosts, packages }) => installPackages(session, hosts, packages),
  },
  { title: 'Start the new cluster manager on all nodes', run: startAll },
  { title: 'Restore the temporary node attributes and the tickets', run: restoreAttributes },
  {
    title: 'Connect to the remote and guest nodes again, and restore their attributes',
    isForRemotes: true,
    run: connectRemotes,
  },
  { title: 'Check that it finds the same active resources', run: checkActiveResources },
  { title: 'Simulate the end of maintenance, which must not affect any service', run: rehearseEnd },
  { title: 'Restore maintenance-mode', run: endMaintenance },
];

export async function adoptCluster(session: Session, words: readonly string[]): Promise<boolean> {
  const document = await readCorosyncConfiguration(session);
  if (document === undefined) return false;
  const nodes = readNodes(document);
  if (nodes.length === 0) return session.error('corosync.conf has no nodelist');
  const hosts = await findClusterHosts(session, nodes);
  for (const { host } of hosts) if (host !== undefined && !(await ensureAccess(session, host))) return false;
  const packages = await preparePackages(session, hosts, words);
  if (packages === undefined || !(await simulateInstallation(session, hosts, packages))) return false;
  const record = await createRecord(session, nodes, hosts);
  if (record === undefined) return false;
  const steps = STEPS.filter(({ isForRemotes }) => !isForRemotes || record.remoteNodes?.length);
  session.writeLine(
    `\nThis replaces the cluster manager on ${hosts.map(({ name }) => name).join(', ')}. All services continue to run, but ` +
      `until the end, the cluster does not recover them after a failure.\n${steps.map(({ title }, index) => `  ${index + 1}. ${title}`).join('\n')}`,
  );
  if (!(await session.confirm('Continue'))) {
    return session.error('not confirmed; nothing was changed (-y confirms)');
  }
  const { runCommand } = session.io;
  const saved = await writeHostFile(runCommand, { path: RECORD_FILE, content: JSON.stringify(record) });
  if (saved.status !== 0) return session.error(`cannot write ${RECORD_FILE}: ${describeFailure(saved)}`);
  for (const [index, { title, run }] of steps.entries()) {
    session.writeLine(`${index + 1}/${steps.length} ${title}`);
    if (!(await run({ session, hosts, packages }, record))) {
      return session.error(
        `step ${index + 1} failed. The services run, but the cluster does not manage them. When the reason is repaired, ` +
          'execute the same command again. To go back, execute it with the packages of the previous cluster manager.',
      );
    }
  }
  await runCommand({ script: `rm -f ${RECORD_FILE}` });
  session.writeLine('The new cluster manager is responsible for all services now.');
  return true;
}

/** Checks the cluster and records what runs now, or continues with the record of an interrupted takeover. */
async function createRecord(
  session: Session,
  nodes: readonly CorosyncNode[],
  hosts: readonly ClusterHost[],
): Promise<TakeoverRecord | undefined> {
  const { runCommand } = session.io;
  const cib = await readXml(session, 'cibadmin --query');
  const maintenanceMode = cib && findMaintenanceMode(cib);
  if (cib === undefined || maintenanceMode === 'true' || hasHolds(cib)) {
    const file = await readHostFile(runCommand, { path: RECORD_FILE });
    if (file.status === 0) {
      session.info('continuing the interrupted takeover');
      return JSON.parse(file.output) as TakeoverRecord;
    }
  }
  if (cib === undefined) {
    session.error('the cluster does not run on this host');
    return undefined;
  }
  if (!(await runHere(session, WAIT_UNTIL_IDLE))) return undefined;
  const idleCib = await readXml(session, 'cibadmin --query');
  const report = await readXml(session, READ_STATUS);
  if (idleCib === undefined || report === undefined) {
    session.error('cannot read the status of the cluster');
    return undefined;
  }
  const problems = [
    ...(await checkHosts(session, nodes, hosts)),
    ...checkCluster(idleCib, report, hosts),
    ...(await checkScheduler(session, idleCib)),
  ];
  if (problems.length > 0) {
    session.error(`nothing was changed, because:\n${problems.map(line => `  ${line}`).join('\n')}`);
    return undefined;
  }
  const tickets = formatTickets(idleCib);
  const remoteNodes = listConnectedNodes(report);
  return {
    ...(maintenanceMode === undefined ? {} : { maintenanceMode }),
    active: listActiveResources(report),
    attributes: listNodeAttributes(idleCib).filter(
      ({ node }) => remoteNodes.includes(node) || findNodeByName(hosts, node) !== undefined,
    ),
    remoteNodes,
    ...(tickets === undefined ? {} : { tickets }),
  };
}

/** Without maintenance, the end of the cluster manager would stop all services. */
async function beginMaintenance({ session }: Takeover): Promise<boolean> {
  // An interrupted takeover can have stopped the cluster manager, which it does only in maintenance.
  if ((await readXml(session, 'cibadmin --query')) === undefined) return true;
  if (!(await runHere(session, `${SET_MAINTENANCE} --update true && ${WAIT_UNTIL_IDLE}`))) return false;
  const report = await readXml(session, READ_STATUS);
  const options = report && [...walk(report)].find(({ name }) => name === 'cluster_options');
  return (
    (options && attribute(options, 'maintenance-mode')) === 'true' ||
    session.error('maintenance-mode has no effect; check the rules of its property set')
  );
}

/** Executes a script on this host and prints the error. */
async function runHere(session: Session, script: string, input = ''): Promise<boolean> {
  const result = await session.io.runCommand({ script, input, timeoutSeconds: IDLE_TIMEOUT_SECONDS + 10 });
  return result.status === 0 || session.error(describeFailure(result));
}

async function runOnAll({ session, hosts }: Takeover, script: string): Promise<boolean> {
  const results = await runOnHosts(session, hosts, { script, timeoutSeconds: IDLE_TIMEOUT_SECONDS });
  return reportFailures(session, hosts, results, `execute "${script}"`);
}

async function readXml({ io }: Session, script: string): Promise<XmlElement | undefined> {
  const { status, output } = await io.runCommand({ script });
  const parsed = parseXml(output);
  return status === 0 && parsed.ok ? parsed.root : undefined;
}

async function startAll(takeover: Takeover): Promise<boolean> {
  if (!(await runOnAll(takeover, START))) return false;
  const { session, hosts } = takeover;
  const missing = await waitForNodes(
    session.io.runCommand,
    hosts.map(({ name }) => name),
    { timeoutSeconds: START_TIMEOUT_SECONDS },
  );
  return (
    missing.length === 0 ||
    session.error(
      `not online after ${START_TIMEOUT_SECONDS} s: ${missing.join(', ')}; see "journalctl -u pacemaker" there`,
    )
  );
}

/** Without them, the cluster would move services with a rule for such an attribute, and demote promoted instances. */
async function restoreAttributes(
  { session }: Takeover,
  { attributes, tickets, remoteNodes = [] }: TakeoverRecord,
): Promise<boolean> {
  const commands = attributes
    .filter(({ node }) => !remoteNodes.includes(node))
    .map(({ node, name, value }) => {
      const [quotedNode, quotedName, quotedValue] = [node, name, value].map(quoteForShell);
      return `attrd_updater --node ${quotedNode} --name ${quotedName} --update ${quotedValue}`;
    });
  if (tickets !== undefined)
    commands.push(`cibadmin --modify --allow-create --scope status --xml-text ${quoteForShell(tickets)}`);
  return commands.length === 0 || runHere(session, `set -e\n${commands.join('\n')}`);
}

async function connectRemotes(
  { session }: Takeover,
  { remoteNodes = [], attributes }: TakeoverRecord,
): Promise<boolean> {
  for (const stage of STAGES) {
    const isOpen = await openConnections(session, stage, remoteNodes);
    const isHeld = await runHere(
      session,
      `${SET_MAINTENANCE} --update true && ${WAIT_UNTIL_IDLE} && ${RELEASE_HOLDS}`,
    );
    if (!isOpen || !isHeld) return false;
    const report = await readXml(session, READ_STATUS);
    const connected = report === undefined ? [] : listConnectedNodes(report);
    const commands = attributes.filter(({ node }) => connected.includes(node)).map(formatRemoteAttribute);
    if (!(await runHere(session, `set -e\n${commands.join('\n')}`))) return false;
    const missing = remoteNodes.filter(name => !connected.includes(name));
    if (missing.length === 0) break;
    if (stage === STAGES.at(-1))
      return session.error(`no connection to ${missing.join(', ')}; see "crm status"`);
  }
  return true;
}

/** Ends the maintenance mode only if the cluster would then do nothing but start these connections. */
async function openConnections(session: Session, stage: Stage, names: readonly string[]): Promise<boolean> {
  if (!(await runHere(session, `${WAIT_UNTIL_IDLE} && ${RELEASE_HOLDS}`))) return false;
  const cib = await readXml(session, 'cibadmin --query');
  if (cib === undefined) return session.error('cannot read the CIB');
  if (!(await runHere(session, HOLD, formatHold(cib, stage)))) return false;
  const report = await readXml(session, SIMULATE);
  if (report === undefined) return session.error('crm_simulate failed');
  const interventions = listInterventions(report, names);
  if (interventions.length > 0)
    return session.error(
      `the connections stay closed, because the cluster would also:\n${interventions.map(line => `  ${line}\n`).join('')}`,
    );
  return runHere(session, `${SET_MAINTENANCE} --update false && ${WAIT_UNTIL_IDLE}`);
}

async function checkActiveResources({ session }: Takeover, { active }: TakeoverRecord): Promise<boolean> {
  if (!(await runHere(session, WAIT_UNTIL_IDLE))) return false;
  const end = performance.now() + RESULT_TIMEOUT_SECONDS * 1000;
  for (;;) {
    const report = await readXml(session, READ_STATUS);
    const differences = compareActiveResources(
      active,
      report === undefined ? [] : listActiveResources(report),
    );
    if (differences.length === 0) return true;
    if (performance.now() > end) {
      return session.error(
        `the active resources differ:\n${differences.map(line => `  ${line}\n`).join('')}`,
      );
    }
    await sleep(POLL_INTERVAL_MS);
  }
}

async function rehearseEnd({ session }: Takeover, { maintenanceMode }: TakeoverRecord): Promise<boolean> {
  if (parseBoolean(maintenanceMode) === true) return true;
  const report = await readXml(session, SIMULATE);
  if (report === undefined) return session.error('crm_simulate failed');
  const interventions = listInterventions(report);
  if (interventions.length === 0) return true;
  return session.error(
    `maintenance does not end, because the cluster would then:\n${interventions.map(line => `  ${line}\n`).join('')}` +
      'To allow it: crm configure property maintenance-mode=false',
  );
}

async function endMaintenance({ session }: Takeover, { maintenanceMode }: TakeoverRecord): Promise<boolean> {
  const change = maintenanceMode === undefined ? '--delete' : `--update ${quoteForShell(maintenanceMode)}`;
  return runHere(session, `${SET_MAINTENANCE} ${change} && ${WAIT_UNTIL_IDLE}`);
}
