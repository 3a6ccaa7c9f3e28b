/** The recipe `gate`: pauses a pooler while a service moves. */
import { type Failure, failWith, isExpectedFailure } from '../../base/failure.ts';
import { type Derivation, type Recipe, required, type TargetCluster } from './definition.ts';
import * as types from './parameter-types.ts';

/** The agent also calls tools of the cluster, each with a limit. */
const MARGIN_SECONDS = 15;

const COMMAND: types.ParameterType = {
  ...types.TEXT,
  expected: 'a shell command in one line',
  example: '/usr/local/bin/pooler',
  read: text => (text === '' ? undefined : text),
};

const SECONDS: types.ParameterType = {
  expected: 'whole seconds or minutes, above 0',
  example: '5s',
  read: text => {
    const { count, unit } = /^(?<count>[1-9]\d{0,3})\s*(?:s|sec|(?<unit>m|min))?$/.exec(text)?.groups ?? {};
    return count && `${Number(count) * (unit === undefined ? 1 : 60)}s`;
  },
};

export const GATE: Recipe = {
  title: 'Gate of a connection pooler',
  page: 'operating/postgresql-changes.md#a-pooler-that-waits',
  isPart: true,
  category: 'Database',
  summary: 'pause a connection pooler while a service moves',
  conditions: [
    {
      text: 'Both commands run as root, and must work on each node. The command open must also succeed if nothing is closed.',
      reason: 'A trial of them would pause the service.',
    },
  ],
  parameters: {
    resource: required(
      types.ID,
      'Service',
      'id of the service; of a promotable clone, the gate follows the address',
    ),
    close: required(
      COMMAND,
      'Command to pause',
      'command that holds new requests back, and waits for the running ones',
    ),
    open: required(COMMAND, 'Command to resume', 'command that lets the requests pass'),
    patience: {
      type: SECONDS,
      label: 'Time limit',
      help: 'limit for each command, also in a failover',
      default: '5s',
    },
    lease: {
      type: SECONDS,
      label: 'Longest pause',
      help: 'time after which a host opens what it has closed',
      default: '60s',
    },
  },
  // Each operation names its `on-fail`, because a default such as `fence` or `standby` would reach the service.
  text: `primitive {id} ocf:pacemaker:gate params close={close} open={open} patience={patience} lease={lease} \\
  meta self-heal=true \\
  op start timeout={timeout} on-fail=restart op stop timeout={timeout} on-fail=ignore \\
  op reload-agent timeout={timeout} on-fail=restart op monitor interval=10s timeout={timeout} on-fail=restart
colocation {id}-with-{resource} inf: {id} {beside} influence=false
{orders}`,
  derive: deriveGate,
};

function deriveGate(
  values: ReadonlyMap<string, string>,
  cluster: TargetCluster | undefined,
): Derivation | Failure {
  const [id = '', resource = ''] = [values.get('id'), values.get('resource')];
  const readSeconds = (name: string): number => Number.parseInt(values.get(name) ?? '', 10);
  const [patience, lease] = [readSeconds('patience'), readSeconds('lease')];
  if (lease <= patience)
    return failWith(
      `gate needs a lease above its patience of ${patience} s, or it would open before the move`,
    );

  const place = cluster?.findGatePlace(resource) ?? { beside: resource, after: [resource] };
  if (isExpectedFailure(place)) return place;

  const orders = place.after.map(first => `order ${id}-after-${first} Mandatory: ${first} ${id}`);
  return {
    values: { timeout: `${patience + MARGIN_SECONDS}s`, beside: place.beside, orders: orders.join('\n') },
  };
}
