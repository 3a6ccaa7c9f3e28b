/** The states from which a replicated MariaDB is set up, gets a new copy, or is taken over. */
import { load } from '../support/clusters/paper-cluster.ts';
import {
  createCopy,
  DATABASE,
  type FakeCopy,
  formatProperty,
  INSTALLED,
  MariaDbHosts,
} from '../support/hosts/mariadb-hosts.ts';
import { NAMES } from '../support/hosts/paper-hosts.ts';
import type { Injector } from '../support/hosts/procedure-sweep.ts';
import type { DatabaseTrial } from './database-trial.ts';

const SCRIPT = 'script run mariadb';

const isCreated = ({ status }: MariaDbHosts): boolean => status.resourceById.has('mariadb');

function listMisses({ copies, primary }: MariaDbHosts, rows: readonly string[]): readonly string[] {
  const isReady = ({ isManaged, isEnabled, isGivenUp, system, password, rows: served }: FakeCopy): boolean =>
    isManaged &&
    !isEnabled &&
    !isGivenUp &&
    system === copies.a.system &&
    password === copies.a.password &&
    served.join() === rows.join();
  return [
    ...(primary === undefined ? ['there is no primary'] : []),
    ...NAMES.filter(name => !isReady(copies[name])).map(
      name => `${name} is no copy of ${rows} under the cluster`,
    ),
  ];
}

/** Each row stays on its host: in the data, or aside. */
function watchRows({ copies }: MariaDbHosts): () => readonly string[] {
  const entries = NAMES.flatMap(name => copies[name].rows.map(row => ({ name, row })));
  return () =>
    entries
      .filter(({ name, row }) => ![...copies[name].rows, ...copies[name].keptRows].includes(row))
      .map(({ name, row }) => `${name} has lost "${row}"`);
}

/** One further host has tables, and the third one a new installation. */
function createFirstRun(source: string, injector: Injector): DatabaseTrial {
  const [replaced = '', empty = ''] = NAMES.filter(name => name !== source);
  const hosts = new MariaDbHosts(
    { [source]: { rows: ['order'] }, [replaced]: { rows: ['other'] } },
    { injector },
  );
  const { copies } = hosts;
  const listLostRows = watchRows(hosts);
  const command = `${SCRIPT} ip=192.0.2.9 primary=${source} replace=${replaced}`;
  const named = [replaced];
  let hasLateTable = false;

  return {
    hosts,
    id: 'mariadb',
    command,
    selectRepetition: () => {
      if (!hasLateTable) return command;
      named.push(empty);
      return `${command},${empty}`;
    },
    events: {
      [`a table on ${empty}`]: () => {
        if (isCreated(hosts) || !copies[empty].isRunning) return;
        hasLateTable = true;
        copies[empty].rows = ['late'];
      },
      'a start of the source': () => {
        if (!isCreated(hosts)) copies[source].isRunning = true;
      },
    },
    isUnsafe: change => {
      const [node = '', step] = change.split(': ');
      if (step === 'admit') return false;
      return (
        isCreated(hosts) ||
        (step === 'replace' && !named.includes(node)) ||
        (step === 'lead' && node !== source)
      );
    },
    listLosses: () => [
      ...listLostRows(),
      ...(copies[empty].keptRows.length > 0 && !named.includes(empty)
        ? [`${empty} is replaced unasked`]
        : []),
      ...hosts.strayNodes.map(name => `the agent has taken over a running server on ${name}`),
    ],
    listMisses: () => listMisses(hosts, ['order']),
    listStopped: () => NAMES.filter(name => !copies[name].isRunning),
    boot: name => {
      copies[name].isRunning = copies[name].isEnabled;
    },
  };
}

/** a is the primary, and `replace=` names c. */
function createLaterRun(copy: FakeCopy, injector: Injector): DatabaseTrial {
  const hosts = new MariaDbHosts(
    { a: createCopy('order'), b: createCopy('order'), c: copy },
    { text: DATABASE, injector },
  );
  const successor = copy.system === undefined ? 'b' : 'c';
  const command = `${SCRIPT} replace=c`;

  return {
    hosts,
    id: 'mariadb',
    command,
    selectRepetition: () => (hosts.primary === 'c' ? SCRIPT : command),
    events: {
      [`a failover to ${successor}`]: () => {
        if (hosts.copies[successor].isGivenUp) return;
        hosts.cib = load(hosts.cib, formatProperty({ system: '7', generation: 9, primary: successor }));
        hosts.primary = successor;
        hosts.settle();
      },
    },
    isUnsafe: change => /: (?!admit)/.test(change) && (!change.startsWith('c') || hosts.primary === 'c'),
    listLosses: watchRows(hosts),
    listMisses: () => listMisses(hosts, ['order']),
    listStopped: () => [],
  };
}

/** The record names a, and b takes over with the row "order" alone. */
function createTakeover(
  copies: Readonly<Record<string, FakeCopy>>,
  replaced: readonly string[],
  injector: Injector,
): DatabaseTrial {
  const hosts = new MariaDbHosts(copies, { text: DATABASE, injector });
  return {
    hosts,
    id: 'mariadb',
    command: `${SCRIPT}-takeover primary=b replace=${replaced}`,
    markedCommand: `crm ${SCRIPT}-takeover id=mariadb`,
    events: {},
    isUnsafe: change => {
      const [node = '', step] = change.split(': ');
      if (step === 'admit') return false;
      if (step === undefined) return hosts.primary !== undefined;
      return (
        hosts.record?.primary !== 'b' ||
        (step === 'give-up' ? !replaced.includes(node) : hosts.primary !== undefined)
      );
    },
    listLosses: watchRows(hosts),
    listMisses: () => listMisses(hosts, ['order']),
    listStopped: () => [],
  };
}

const NEWER = createCopy('order', 'newer');
const BACKUP = { ...NEWER, rows: ['order'], system: undefined, isRunning: false };

export const MARIADB_TRIALS: readonly (readonly [string, (injector: Injector) => DatabaseTrial])[] = [
  ...NAMES.map(
    source => [`MariaDB from ${source}`, (injector: Injector) => createFirstRun(source, injector)] as const,
  ),
  ['MariaDB with a further copy on c', injector => createLaterRun(createCopy('order'), injector)],
  ['MariaDB on a joined node', injector => createLaterRun({ ...INSTALLED, rows: ['other'] }, injector)],
  [
    'MariaDB by a takeover, after a has lost its data',
    injector =>
      createTakeover(
        { a: { ...BACKUP, rows: [] }, b: createCopy('order'), c: createCopy('order') },
        ['a'],
        injector,
      ),
  ],
  [
    'MariaDB from a backup',
    injector => createTakeover({ a: NEWER, b: BACKUP, c: NEWER }, ['a', 'c'], injector),
  ],
];
