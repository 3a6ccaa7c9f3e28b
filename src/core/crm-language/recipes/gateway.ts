/** The recipe `gateway`: moves a service off a node that has lost its gateway. */
import { type Derivation, type Recipe, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';

export const GATEWAY: Recipe = {
  title: 'Watch of a gateway',
  page: 'operating/recipes.md#follow-the-gateway',
  isPart: true,
  category: 'Basic',
  summary: 'keep a service on the nodes that reach their gateway',
  parameters: {
    host_list: required(types.HOSTS, 'Addresses to ping', 'addresses to ping; one that answers is enough'),
    resource: required(types.ID, 'Service', 'id of the service'),
  },
  // `dampen` outlasts the monitor's interval. So all nodes report a dead gateway in one write, and the service stays where it is.
  text: `primitive {id}-ping ocf:pacemaker:ping params host_list={host_list} name={id} dampen=15s attempts=3 timeout=1 meta self-heal=true \\
  op start timeout=60s op stop timeout=20s op monitor interval=10s timeout=60s
clone {id} {id}-ping
location {resource}-needs-{id} {resource} rule {rule}`,
  derive: deriveRule,
};

function deriveRule(values: ReadonlyMap<string, string>, cluster: TargetCluster | undefined): Derivation {
  const [id = '', resource = ''] = [values.get('id'), values.get('resource')];

  // A ban would stop the service when the gateway itself fails. A node without a value gets the preference, too: otherwise the start
  // of the watch would move the service.
  if (cluster?.canMoveAlone(resource) ?? true)
    return { values: { rule: `10000: not_defined ${id} or ${id} number:gt 0` } };

  // A preference ends no instance of a clone. Beside a primary, it would outweigh the promotion scores, and promote a replica that lags.
  return {
    values: { rule: `-inf: not_defined ${id} or ${id} number:lt 1` },
    notes: [
      `${resource} has instances or follows a primary, so it stops on all nodes if no address of host_list answers. Name at least two.`,
    ],
  };
}
