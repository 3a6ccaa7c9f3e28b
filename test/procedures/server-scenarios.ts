/** The states from which Redis and Galera are set up, with the data on each host in turn. */
import { NAMES } from '../support/hosts/paper-hosts.ts';
import type { Injector } from '../support/hosts/procedure-sweep.ts';
import {
  type FakeServer,
  GaleraHosts,
  RedisHosts,
  type ServerHosts,
  type ServerSetting,
} from '../support/hosts/server-hosts.ts';
import type { DatabaseTrial } from './database-trial.ts';

const REDIS = 'script run redis ip=192.0.2.9';
const GALERA = 'script run galera wsrep_cluster_address=gcomm://a,b,c';

interface Scenario extends ServerSetting {
  readonly script: string;
  readonly primary?: string;
  readonly replaced?: readonly string[];
}

const listOthers = (primary: string): readonly string[] => NAMES.filter(name => name !== primary);

const formatCommand = ({ script, primary, replaced = [] }: Scenario): string =>
  [script, primary && `primary=${primary}`, replaced.length > 0 && `replace=${replaced}`]
    .filter(Boolean)
    .join(' ');

const onEachHost = (describe: (name: string) => Partial<FakeServer>): ServerSetting['servers'] =>
  Object.fromEntries(NAMES.map(name => [name, describe(name)]));

const OWN_ROWS = onEachHost(name => ({ rows: [`first of ${name}`] }));
const MEMBER = { rows: ['shared'], state: { uuid: 'old', isLast: false } };
const HALF_MOVED = { isRunning: false, rows: ['rest'], keptRows: ['moved'], isHalfMoved: true };

const listScenariosOf = (primary: string, [other = '', last = ''] = listOthers(primary)) => ({
  [`Redis with keys only on ${primary}`]: {
    script: REDIS,
    primary,
    servers: { [primary]: OWN_ROWS[primary] },
  },
  [`Redis with keys on all hosts, from ${primary}`]: {
    script: REDIS,
    primary,
    replaced: [other, last],
    servers: OWN_ROWS,
  },
  [`Galera with tables on all hosts, from ${primary}`]: {
    script: GALERA,
    primary,
    replaced: [other, last],
    servers: OWN_ROWS,
  },
  [`a running Galera from ${primary}, and other tables on ${other}`]: {
    script: GALERA,
    primary,
    replaced: [other],
    servers: { [primary]: MEMBER, [other]: OWN_ROWS[other], [last]: MEMBER },
  },
});

const SCENARIOS: Readonly<Record<string, Scenario>> = {
  ...Object.assign({}, ...NAMES.map(name => listScenariosOf(name))),
  'an empty Redis': { script: REDIS, servers: {} },
  'Redis with half-moved keys': {
    script: REDIS,
    primary: 'b',
    replaced: ['c'],
    servers: { b: OWN_ROWS.b, c: HALF_MOVED },
  },
  'Redis that has run alone since its resource was deleted': {
    script: REDIS,
    primary: 'b',
    replaced: ['a', 'c'],
    servers: OWN_ROWS,
    text: 'property redis_replication: redis-server_REPL_INFO=c',
  },
  'a running Galera': { script: GALERA, servers: onEachHost(() => MEMBER) },
};

/** Records each confirmed row with the host that has received it. */
function createClients(hosts: ServerHosts) {
  const rows = Object.entries(hosts.servers).flatMap(([node, server]) =>
    [...server.rows, ...server.keptRows].map(row => ({ node, row })),
  );
  const write = (node: string): void => {
    if (!hosts.servers[node].isRunning) return;
    hosts.write(hosts.servers[node], `late on ${node}`);
    rows.push({ node, row: `late on ${node}` });
  };
  const start = (node: string): void => {
    // The agent would stop a server that a person starts beside it.
    if (hosts.status.resourceById.has(hosts.id)) return;
    if (!hosts.servers[node].isRunning) hosts.start(hosts.servers[node]);
    write(node);
  };
  const events = NAMES.flatMap(node => [
    [`a write to ${node}`, () => write(node)],
    [`a start and a write on ${node}`, () => start(node)],
  ]);
  return { rows, events: Object.fromEntries(events) };
}

function createTrial(scenario: Scenario, injector: Injector): DatabaseTrial {
  const hosts =
    scenario.script === REDIS ? new RedisHosts(scenario, injector) : new GaleraHosts(scenario, injector);
  const { servers, id } = hosts;
  const { rows, events } = createClients(hosts);
  const runningNodes = NAMES.filter(name => servers[name].isRunning);
  let { primary, replaced = [] } = scenario;

  // The keys of an empty Redis that has got a write count like any others, so the person must name them.
  const selectRepetition = (): string => {
    if (id === 'redis' && !hosts.status.resourceById.has(id)) {
      const holders = NAMES.filter(name => servers[name].rows.length > 0);
      primary ??= holders[0];
      replaced = [...new Set([...replaced, ...holders.filter(name => name !== primary)])];
    }
    return formatCommand({ ...scenario, primary, replaced });
  };

  const isPresent = ({ node, row }: (typeof rows)[number]): boolean =>
    NAMES.some(name => servers[name].rows.includes(row)) ||
    (replaced.includes(node) && servers[node].keptRows.includes(row));
  const listMissesOf = (name: string): readonly string[] => {
    const { isManaged, isEnabled, isHalfMoved, rows: served } = servers[name];
    const lacking = rows.filter(({ node, row }) => !replaced.includes(node) && !served.includes(row));
    return [
      ...(isManaged && !isEnabled && !isHalfMoved ? [] : [`the cluster alone does not run ${name}`]),
      ...(servers[name].secret === servers.a.secret ? [] : [`${name} has another secret than a`]),
      ...lacking.map(({ row }) => `${name} lacks "${row}"`),
    ];
  };

  return {
    hosts,
    id,
    command: formatCommand(scenario),
    selectRepetition,
    events,
    isUnsafe: change => {
      const [node = '', step] = change.split(': ');
      // These steps stop no server, and move no data.
      if (step === 'persist' || step === 'admit' || step === 'configure') return false;
      return hosts.status.resourceById.has(id) || (step === 'replace' && !replaced.includes(node));
    },
    listLosses: () => [
      ...rows.filter(entry => !isPresent(entry)).map(({ row }) => `"${row}" is lost`),
      ...hosts.strayNodes.map(name => `the agent has taken over a running server on ${name}`),
    ],
    listMisses: () => NAMES.flatMap(listMissesOf),
    listStopped: () => runningNodes.filter(name => !servers[name].isRunning),
    boot: name => {
      hosts.stop(servers[name]);
      if (servers[name].isEnabled) hosts.start(servers[name]);
    },
  };
}

export const SERVER_TRIALS = Object.entries(SCENARIOS).map(
  ([title, scenario]) => [title, (injector: Injector) => createTrial(scenario, injector)] as const,
);
