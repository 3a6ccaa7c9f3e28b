/**
 * `crm cluster adopt`: replaces the cluster manager on all nodes while the services run. It uses only commands that Pacemaker
 * has, too, so it works in both directions. `sbd` continues to run: it does not reset a node whose cluster manager
 * stops in order during maintenance.
 */

import { waitFor } from '../../client/procedure-runner.ts';
import { type CorosyncNode, readNodes } from '../../core/corosync/configuration.ts';
import { parseBoolean } from '../../core/model/boolean.ts';
import { type ClusterHost, findClusterHosts, readCorosyncConfiguration } from '../hosts/cluster-hosts.ts';
import type { Session } from '../shell/session.ts';
import {
  isUnfinished,
  listTitles,
  type Progress,
  prepareRestart,
  type Restart,
  runRestart,
} from './maintenance-restart.ts';
import { listNames } from './observation.ts';
import { installPackages, preparePackages, simulateInstallation } from './packages.ts';
import { ensureAccess } from './ssh-access.ts';
import { checkCluster, checkHosts, checkScheduler } from './takeover-checks.ts';
import { compareActiveResources, listActiveResources, listInterventions } from './takeover-record.ts';
import { READ_STATUS, readXml, runHere, SIMULATE, WAIT_UNTIL_IDLE } from './takeover-status.ts';

/** After all probes have finished, their results are in the CIB. */
const RESULT_TIMEOUT_MS = 15_000;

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
  } else if (!(await checkTakeover(session, nodes, hosts))) return false;
  const restart: Restart = {
    ...begin,
    command: 'crm cluster adopt',
    printsTitles: true,
    change: {
      title: 'Install the packages on all nodes',
      run: () => installPackages(session, hosts, packages),
    },
    lastStages: [
      { title: 'Check that it finds the same active resources', run: checkActiveResources },
      { title: 'Simulate the end of maintenance, which must not affect any service', run: rehearseEnd },
    ],
    advice:
      'the cluster stays in maintenance mode. The services run, but the cluster does not manage them. When the reason is repaired, ' +
      'execute the same command again. To go back, execute it with the packages of the previous cluster manager.',
  };
  const steps = listTitles(restart).map((title, i) => `  ${i + 1}. ${title}`);
  session.writeLine(
    `\nThis replaces the cluster manager on ${listNames(hosts)}. All services continue to run, but ` +
      `until the end, the cluster does not recover them after a failure.\n${steps.join('\n')}`,
  );
  if (!(await session.confirm('Continue')))
    return session.error('not confirmed; nothing was changed (-y confirms)');
  if (!(await runRestart(session, restart))) return false;
  session.writeLine('The new cluster manager is responsible for all services now.');
  return true;
}

const indent = (lines: readonly string[]): string => lines.map(line => `\n  ${line}`).join('');

async function checkTakeover(
  session: Session,
  nodes: readonly CorosyncNode[],
  hosts: readonly ClusterHost[],
): Promise<boolean> {
  if (!(await runHere(session, WAIT_UNTIL_IDLE))) return false;
  const cib = await readXml(session, 'cibadmin --query');
  const report = await readXml(session, READ_STATUS);
  if (cib === undefined || report === undefined)
    return session.error('cannot read the status of the cluster');
  const problems = [
    ...(await checkHosts(session, nodes, hosts)),
    ...checkCluster(cib, report, hosts),
    ...(await checkScheduler(session, cib)),
  ];
  return problems.length === 0 || session.error(`nothing was changed, because:${indent(problems)}`);
}

async function checkActiveResources({ session, context, record }: Progress): Promise<boolean> {
  if (!(await runHere(session, WAIT_UNTIL_IDLE))) return false;
  const { facts: differences } = await waitFor(context, {
    observe: async () => {
      const report = await readXml(session, READ_STATUS);
      return compareActiveResources(record.active, report === undefined ? [] : listActiveResources(report));
    },
    findActivity: ({ length }) => (length === 0 ? undefined : 'the results of the probes'),
    timeoutMs: RESULT_TIMEOUT_MS,
  });
  return differences.length === 0 || session.error(`the active resources differ:${indent(differences)}`);
}

async function rehearseEnd({ session, record }: Progress): Promise<boolean> {
  if (parseBoolean(record.maintenanceMode) === true) return true;
  const report = await readXml(session, SIMULATE);
  if (report === undefined) return session.error('crm_simulate failed');
  const interventions = listInterventions(report);
  if (interventions.length === 0) return true;
  return session.error(
    `maintenance does not end, because the cluster would then:${indent(interventions)}\n` +
      'To allow it: crm configure property maintenance-mode=false',
  );
}
