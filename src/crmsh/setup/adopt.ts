/**
 * `crm cluster adopt`: replaces the cluster manager on all nodes while the services run. It uses only commands that Pacemaker
 * has, too, so it works in both directions. `sbd` continues to run: it does not reset a node whose cluster manager
 * stops in order during maintenance.
 */

import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import { EXECUTOR_OPTION_NAMES } from '../../core/model/executor-options.ts';
import { attribute, walk } from '../../core/xml/element.ts';
import type { Action } from '../../planning/procedures/setup/actions.ts';
import { listNames } from '../../planning/procedures/setup/facts.ts';
import {
  isUnfinished,
  listRestartActions,
  type Restart,
} from '../../planning/procedures/setup/restart-steps.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import { printOutcome } from '../hosts/outcome.ts';
import type { Session } from '../session/session.ts';
import { prepareRestart, runRestart } from './maintenance-restart.ts';
import { type Installation, preparePackages, simulateInstallation } from './packages.ts';
import { editCib, indentLines, readXml, SETTLE } from './restart-tasks.ts';
import { ensureAccess } from './ssh-access.ts';
import { checkCluster, checkHosts, checkOwnAgents, checkScheduler } from './takeover-checks.ts';

const TITLES: Readonly<Partial<Record<Action['kind'], string>>> = {
  'begin-maintenance': 'Set maintenance-mode=true, so that the cluster manager leaves all services alone',
  'stop-manager': 'Stop the cluster manager on all nodes',
  'install-packages': 'Install the packages on all nodes',
  'start-cluster': 'Start the new cluster manager on all nodes',
  'restore-status': 'Restore the temporary node attributes and the tickets',
  'connect-remotes': 'Connect to the remote and guest nodes again, and restore their attributes',
  'compare-resources': 'Check that it finds the same active resources',
  'rehearse-end': 'Simulate the end of maintenance, which must not affect any service',
  'end-maintenance': 'Restore maintenance-mode',
};

const ADVICE =
  'the cluster stays in maintenance mode. The services run, but the cluster does not manage them. When the reason is repaired, ' +
  'execute the same command again. To go back, execute it with the packages of the previous cluster manager.';

const FURTHER_OPTIONS =
  'To notice crashes at once, and to try failed addresses and web servers again: crm configure rsc_defaults early-monitor=true self-heal=true';

/** The same command also goes back. Pacemaker accepts the options of this project, and ignores them without a word. */
async function printOptionAdvice(session: Session): Promise<void> {
  const cib = await readXml(session, 'read-cib');
  const pairs = cib === undefined ? [] : [...walk(cib)].filter(({ name }) => name === 'nvpair');
  const findPair = (name: string) => pairs.find(pair => attribute(pair, 'name') === name);

  const version = findPair('dc-version');
  const hasReturned = version !== undefined && !attribute(version, 'value')?.includes('pacemaker-ts');
  if (!hasReturned) {
    session.writeLine(FURTHER_OPTIONS);
    return;
  }

  const ignored = EXECUTOR_OPTION_NAMES.filter(findPair);
  if (ignored.length > 0)
    session.warn(`Pacemaker ignores these options, so their protection has ended: ${ignored.join(', ')}`);
}

export async function adoptCluster(session: Session, words: readonly string[]): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const nodes = readNodes(document);
  if (nodes.length === 0) return session.error('corosync.conf has no nodelist');
  const hosts = await findClusterHosts(session, nodes);
  for (const { host } of hosts) if (host !== undefined && !(await ensureAccess(session, host))) return false;
  const packages = session.accept(await preparePackages(session, hosts, words));
  const trial = packages && session.accept(await simulateInstallation(session, hosts, packages));
  const begin =
    trial && session.accept(await prepareRestart(session, hosts, '/var/lib/pacemaker/takeover.json'));
  if (packages === undefined || trial === undefined || begin === undefined) return false;
  if (begin.record !== undefined) session.info('continuing the interrupted takeover');
  else if (begin.first.status === undefined) return session.error('the cluster does not run on this host');
  else if (!trial.hasChanges && !isUnfinished(begin.first)) {
    session.writeLine('All nodes have these packages already; nothing was changed.');
    return true;
  } else if (!(await checkTakeover(session, nodes, hosts, trial))) return false;
  const restart: Restart = {
    ...begin,
    command: 'crm cluster adopt',
    change: { kind: 'packages', packages },
  };
  const kinds = listRestartActions(begin.first, restart)
    .map(({ kind }) => kind)
    .filter(kind => kind in TITLES);
  const steps = kinds.map((kind, i) => `  ${i + 1}. ${TITLES[kind]}`);
  session.writeLine(
    `\nThis replaces the cluster manager on ${listNames(hosts)}. All services continue to run, but ` +
      `until the end, the cluster does not recover them after a failure.\n${steps.join('\n')}`,
  );
  if (!(await session.confirm('Continue')))
    return session.error('not confirmed; nothing was changed (-y confirms)');
  const formatTitle = ({ kind }: Action): string | undefined =>
    TITLES[kind] && `${kinds.indexOf(kind) + 1}/${kinds.length} ${TITLES[kind]}`;
  if (!(await runRestart(session, restart, { advice: ADVICE, formatTitle }))) return false;
  session.writeLine('The new cluster manager is responsible for all services now.');
  await printOptionAdvice(session);
  return true;
}

async function checkTakeover(
  session: Session,
  nodes: readonly CorosyncNode[],
  hosts: readonly ClusterHost[],
  { goesBack }: Installation,
): Promise<boolean> {
  if (!printOutcome(session, await editCib(session, SETTLE))) return false;
  const cib = await readXml(session, 'read-cib');
  const report = await readXml(session, 'read-status');
  if (cib === undefined || report === undefined)
    return session.error('cannot read the status of the cluster');
  const problems = [
    ...(await checkHosts(session, nodes, hosts)),
    ...checkCluster(cib, report, hosts),
    ...(goesBack ? checkOwnAgents(cib) : []),
    ...(await checkScheduler(session, cib)),
  ];
  return problems.length === 0 || session.error(`nothing was changed, because:${indentLines(problems)}`);
}
