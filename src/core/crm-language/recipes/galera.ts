/** The recipe for MariaDB with Galera. It also changes the hosts, so only the shell runs it. */
import { failWith } from '../../base/failure.ts';
import { listGaleraNodes } from '../../model/galera.ts';
import { check } from './conditions.ts';
import type { TerminalRecipe } from './definition.ts';
import * as types from './parameter-types.ts';

/** On a node outside of its list, the agent reports a wrong configuration, and that stops all servers. The rule also covers a node that joins later. */
const formatOutsiders = (address: string): string =>
  listGaleraNodes(address)
    .map(name => `#uname ne ${name}`)
    .join(' and ');

const formatLocation = (id: string, outsiders: string): string =>
  `location ${id}-only-on-its-nodes ${id} resource-discovery=never rule -inf: ${outsiders}`;

export const formatGaleraLocation = (id: string, address: string): string =>
  formatLocation(id, formatOutsiders(address));

export const GALERA: TerminalRecipe = {
  title: 'Galera',
  page: 'operating/recipes.md#galera',
  command:
    'crm script run galera wsrep_cluster_address=gcomm://NODE1,NODE2,NODE3 primary=NODE1 replace=NODE2,NODE3',
  category: 'Database',
  summary: 'MariaDB with Galera, writable on several nodes',
  conditions: [
    ...check('unchosen-data', 'missing-galera', 'unreplicated-table', 'refused-login', 'other-starter'),
    {
      text: 'Keep the TCP ports 4444, 4567 and 4568 open between the nodes, and closed for all others.',
      reason:
        'That traffic is not encrypted, and the allowlist of the recipe counts only since MariaDB 10.10, and not while a server starts.',
    },
  ],
  parameters: {
    wsrep_cluster_address: {
      type: types.GALERA_ADDRESS,
      help: 'the names of the nodes, as in gcomm://node1,node2,node3',
    },
    primary: {
      type: types.NAME,
      help: 'node whose databases count; required unless the nodes already are one Galera',
      isOptional: true,
    },
    replace: {
      type: types.NAMES,
      help: 'the other nodes, or later the new ones, with commas between them; their data are moved aside',
      isOptional: true,
    },
    count: { type: types.COUNT, help: 'number of servers; without it, one for each node', isOptional: true },
  },
  derive: values => {
    const address = values.get('wsrep_cluster_address') ?? '';
    const { length } = listGaleraNodes(address);
    const count = values.get('count') ?? String(length);
    // The agent waits for a report from each node of the list.
    if (Number(count) < length)
      return failWith(
        `count=${count} is too small for the ${length} nodes of wsrep_cluster_address; leave it out`,
      );
    return { values: { count, outsiders: formatOutsiders(address) } };
  },
  text: `primitive {id}-server ocf:heartbeat:galera params wsrep_cluster_address={wsrep_cluster_address} datadir={datadir} socket={socket} meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op promote timeout=300s op demote timeout=120s \\
  op monitor interval=10s role=Promoted timeout=30s op monitor interval=11s role=Unpromoted timeout=30s
clone {id} {id}-server meta promotable=true clone-max={count} promoted-max={count}
${formatLocation('{id}', '{outsiders}')}`,
};
