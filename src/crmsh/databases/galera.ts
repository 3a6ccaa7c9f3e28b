/** The parts of `crm script run galera` that Redis does not have. */
import { type Failure, failWith, failWithAny, isExpectedFailure } from '../../core/base/failure.ts';
import { formatGaleraLocation, GALERA } from '../../core/crm-language/recipes/galera.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { listGaleraNodes } from '../../core/model/galera.ts';
import { nodeName } from '../../core/model/names.ts';
import type { GaleraFacts, GaleraStep } from '../../databases/galera/steps.ts';
import type { DatabaseFacts } from '../../planning/procedures/databases/facts.ts';
import { runGaleraJob } from '../hosts/galera-jobs.ts';
import type { Session } from '../session/session.ts';
import { configure, type Update } from './configure.ts';
import { chooseGalera, listAddresses, type MariaDb } from './galera-choice.ts';
import { addNodes, decideRepeat, describeRepeat, listRepeatObstacles } from './galera-repeat.ts';
import { managesMariaDb } from './mariadb-hosts.ts';
import { type DatabaseAccess, observeHosts, runDatabaseSteps } from './procedure.ts';
import type { Host, Request } from './request.ts';
import { createAccess, type DatabaseKind } from './servers.ts';
import { watchStart } from './set-up.ts';

/** The agent takes each entry of the list as the name of a node, and waits for that node. */
function selectHosts(
  { hosts }: Request,
  { wsrep_cluster_address: address = '' }: Values,
): readonly Host[] | Failure {
  const names = listGaleraNodes(address);
  const unknown = names.find(name => !hosts.some(host => host.name === name));
  if (unknown === undefined) return hosts.filter(({ name }) => names.includes(name));

  const all = hosts.map(({ name }) => name).join();
  return failWith(
    `the agent needs the names of nodes, and "${unknown}" is none; give wsrep_cluster_address=gcomm://${all}`,
  );
}

const createJobValues = ({ servers }: DatabaseFacts<MariaDb>) => ({
  addresses: listAddresses(servers).join(),
});

const createRepeatAccess = (session: Session): DatabaseAccess<MariaDb, GaleraStep> => ({
  ...createAccess(session, GALERA_KIND),
  runStep: (facts, step, hosts) =>
    runGaleraJob(session, hosts, {
      step,
      parameters: facts.request.parameters,
      values: createJobValues(facts),
    }),
});

async function repeat(
  session: Session,
  request: Request,
  given: Values,
  isPlan: boolean,
): Promise<boolean | Failure> {
  const { id, parameters } = request;
  const present = parameters?.wsrep_cluster_address ?? '';
  const address =
    GALERA.parameters.wsrep_cluster_address?.type.read(given.wsrep_cluster_address ?? '', given) ?? present;
  const missing = listGaleraNodes(present).find(name => !listGaleraNodes(address).includes(name));
  if (missing !== undefined)
    return failWith(
      `${id} exists with ${missing} in wsrep_cluster_address; "crm configure edit" removes a node`,
    );

  const values = { ...given, wsrep_cluster_address: address };
  const hosts = selectHosts(request, values);
  if (isExpectedFailure(hosts)) return hosts;
  const subject = { access: createRepeatAccess(session), request };
  const facts = await observeHosts(subject, hosts);
  const refusal = failWithAny(listRepeatObstacles(facts, address));
  if (refusal !== undefined) return refusal;

  const hasNewNodes = hosts.length > listGaleraNodes(present).length;
  const update: Update = {
    change: cib => (hasNewNodes ? addNodes(cib, request, address) : cib),
    text: formatGaleraLocation(id, hasNewNodes ? address : present),
  };
  if (!(await configure(session, update, { commits: false }))) return false;

  session.writeLine(`${id} exists already, and keeps its data.`);
  for (const line of describeRepeat(facts)) session.writeLine(line);
  if (isPlan) return true;

  const isPrepared = await runDatabaseSteps(session, subject, {
    selectHosts: () => hosts,
    decide: (now, past) => decideRepeat(address, now, past),
    advice: 'no data are deleted: repeat the command',
  });
  if (!isPrepared) return false;

  // Otherwise the health would name the old faults until the next hourly check.
  await Promise.all(
    hosts.map(({ name }) => session.requestUnjudged({ kind: 'check', node: nodeName(name) })),
  );
  if (!(await configure(session, update, { commits: true }))) return false;
  return !hasNewNodes || watchStart(session, { kind: GALERA_KIND, request, hosts });
}

export const GALERA_KIND: DatabaseKind<GaleraFacts> = {
  name: 'galera',
  program: 'MariaDB',
  agents: [{ provider: 'heartbeat', type: 'galera' }],
  recipe: GALERA,
  managesServer: managesMariaDb,
  selectHosts,
  choose: chooseGalera,
  describeSteps: ({ name, otherFolders, hasAllowlist }, { leader }) => [
    ...(name === leader ? ['begin a new Galera with its data'] : []),
    ...(name === leader || otherFolders.length === 0
      ? []
      : [`a copy also replaces ${otherFolders.join(', ')}, so replace= moves those files aside, too`]),
    ...(hasAllowlist ? [] : ['this MariaDB has no allowlist, so only a firewall keeps other hosts out']),
  ],
  createJobValues,
  persistsLeader: false,
  hasReplicas: false,
  listFurtherResources: () => [],
  repeat,
};
