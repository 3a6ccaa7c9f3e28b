/** The parts of `crm script run galera` that Redis does not have. */
import { type Failure, failWith } from '../../core/base/failure.ts';
import { GALERA, listGaleraNodes } from '../../core/crm-language/recipes/galera.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import type { GaleraFacts } from '../../databases/galera/steps.ts';
import type { Session } from '../session/session.ts';
import { chooseGalera } from './galera-choice.ts';
import type { Host, Request } from './request.ts';
import { findChangedValue } from './request-checks.ts';
import type { DatabaseKind } from './servers.ts';

const USUAL_FILE = /^\/etc\/(?:mysql\/)?my\.cnf$/;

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

async function repeat(session: Session, request: Request, given: Values): Promise<true | Failure> {
  if (request.replaced.length > 0 && request.primary === undefined)
    return failWith(
      `${request.id} exists, and its agent copies the data by itself: replace= is only for the first run`,
    );

  const present = request.parameters ?? {};
  const changed = findChangedValue(request, GALERA, { given, present, keys: ['wsrep_cluster_address'] });
  if (changed !== undefined) return failWith(changed);

  session.writeLine(`${request.id} exists already, and keeps its data.`);
  return true;
}

export const GALERA_KIND: DatabaseKind<GaleraFacts> = {
  name: 'galera',
  program: 'MariaDB',
  agents: [{ provider: 'heartbeat', type: 'galera' }],
  recipe: GALERA,
  managesServer: (type, { config }) =>
    /^(?:galera|mariadb|mysqld?)(?:\.service)?$/.test(type) &&
    (config === undefined || USUAL_FILE.test(config)),
  selectHosts,
  choose: chooseGalera,
  describeSteps: ({ name }, { leader }) => (name === leader ? ['begin a new Galera with its data'] : []),
  persistsLeader: false,
  hasReplicas: false,
  listFurtherResources: () => [],
  repeat,
};
