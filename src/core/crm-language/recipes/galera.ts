/** The recipe for MariaDB with Galera. It also changes the hosts, so only the shell runs it. */
import { failWith } from '../../base/failure.ts';
import { check } from './conditions.ts';
import type { TerminalRecipe } from './definition.ts';
import * as types from './parameter-types.ts';

export const listGaleraNodes = (address: string): readonly string[] =>
  address.replace('gcomm://', '').split(',');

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
      reason: 'Galera neither encrypts nor authenticates that traffic, unless you give it certificates.',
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
      help: 'the other nodes, with commas between them; their data are moved aside',
      isOptional: true,
    },
    count: { type: types.COUNT, help: 'number of servers; without it, one for each node', isOptional: true },
  },
  derive: values => {
    const { length } = listGaleraNodes(values.get('wsrep_cluster_address') ?? '');
    const count = values.get('count') ?? String(length);
    // The agent waits for a report from each node of the list.
    if (Number(count) < length)
      return failWith(
        `count=${count} is too small for the ${length} nodes of wsrep_cluster_address; leave it out`,
      );
    return { values: { count } };
  },
  text: `primitive {id}-server ocf:heartbeat:galera params wsrep_cluster_address={wsrep_cluster_address} datadir={datadir} socket={socket} meta verify-stop=true \\
  op start timeout=120s op stop timeout=120s op promote timeout=300s op demote timeout=120s \\
  op monitor interval=10s role=Promoted timeout=30s op monitor interval=11s role=Unpromoted timeout=30s
clone {id} {id}-server meta promotable=true clone-max={count} promoted-max={count}`,
};
