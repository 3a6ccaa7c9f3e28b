/** The states from which PostgreSQL is set up, with the data on each host in turn. */
import { findRecord } from '../../src/core/replication/record.ts';
import { load } from '../support/clusters/paper-cluster.ts';
import { AUDIT, DatabaseHosts } from '../support/hosts/database-hosts.ts';
import { onFirstTimeline } from '../support/hosts/fake-postgresql.ts';
import { NAMES, NODES } from '../support/hosts/paper-hosts.ts';
import type { Injector } from '../support/hosts/procedure-sweep.ts';
import type { DatabaseTrial } from './database-trial.ts';

const SCRIPT = 'script run postgresql';
const POSITION = onFirstTimeline(100);
const UNIT = { name: 'postgresql.service', isOwn: true, isEnabled: true, dependents: [] };
/** A server that its unit runs. */
const UNPREPARED = { password: undefined, mark: undefined, audit: { ...AUDIT, starters: [UNIT] } };
const INSTALLED = { ...UNPREPARED, role: 'primary', position: { ...POSITION, system: 'of the package' } };

const findPrimary = (hosts: DatabaseHosts): string | undefined =>
  findRecord(hosts.status, 'postgresql-server')?.primary;

const isCreated = ({ status }: DatabaseHosts): boolean => status.resourceById.has('postgresql');

function listMisses({ copies }: DatabaseHosts): readonly string[] {
  const passwords = new Set(NAMES.map(name => copies[name].password));
  const isReady = (name: string): boolean => {
    const { isManaged, position, audit } = copies[name];
    return isManaged && position?.system === POSITION.system && !audit.starters.some(unit => unit.isEnabled);
  };
  return [
    ...(passwords.size === 1 && !passwords.has(undefined) ? [] : ['the hosts lack one password']),
    ...NAMES.filter(name => !isReady(name)).map(name => `the cluster alone does not run ${name}`),
  ];
}

/** The source has a standby, and the third host has the database of its package. */
function createFirstRun(source: string, injector: Injector): DatabaseTrial {
  const hosts = new DatabaseHosts({ text: NODES, injector });
  const { copies } = hosts;
  const [standby = '', replaced = ''] = [...NAMES, ...NAMES].slice(NAMES.indexOf(source) + 1);
  Object.assign(copies[source], UNPREPARED, { role: 'primary' });
  Object.assign(copies[standby], UNPREPARED, { role: 'standby' });
  Object.assign(copies[replaced], INSTALLED);

  const command = `${SCRIPT} ip=192.0.2.9 primary=${source} replace=${replaced}`;
  const givenUp = [replaced];
  let hasOwnCommits = false;
  const beforeCreation = (event: () => unknown) => () => isCreated(hosts) || event();
  return {
    hosts,
    id: 'postgresql',
    command,
    selectRepetition: () => {
      if (!hasOwnCommits || isCreated(hosts)) return command;
      givenUp.push(standby);
      return `${command},${standby}`;
    },
    events: {
      'a promotion of the standby': beforeCreation(() => {
        hasOwnCommits = true;
        Object.assign(copies[standby], { role: 'primary', position: onFirstTimeline(200) });
      }),
      'a start of the source': beforeCreation(() => Object.assign(copies[source], { role: 'primary' })),
    },
    isUnsafe: change => {
      const [node = '', step = ''] = change.split(': ');
      if (step === 'take over') return isCreated(hosts);
      return step === 'delete data' || (step === 'give up data' && !givenUp.includes(node));
    },
    listLosses: () => [
      ...(isCreated(hosts) && findPrimary(hosts) !== source ? [`${source} is not the primary`] : []),
      ...(isCreated(hosts) && hasOwnCommits && !hosts.changes.includes(`${standby}: give up data`)
        ? [`the agent rewinds the commits of ${standby}`]
        : []),
    ],
    listMisses: () => listMisses(hosts),
    listStopped: () => NAMES.filter(name => copies[name].role === 'stopped'),
  };
}

/** a is the primary. The cluster promotes only a copy with data. */
function createLaterRun(replaced: string, copy: object, injector: Injector): DatabaseTrial {
  const hosts = new DatabaseHosts({ injector });
  const { copies } = hosts;
  const successor = copy === INSTALLED ? 'b' : replaced;
  Object.assign(copies[replaced], copy);

  const command = `${SCRIPT} replace=${replaced}`;
  return {
    hosts,
    id: 'postgresql',
    command,
    selectRepetition: () => (findPrimary(hosts) === replaced ? SCRIPT : command),
    events: {
      [`a failover to ${successor}`]: () => {
        if (!copies[successor].hasData) return;
        const record = `system=7 generation=5 primary=${successor} standby=a`;
        hosts.cib = load(
          hosts.cib,
          `property postgresql-server-record: postgresql-server_REPL_INFO="${record}"`,
        );
        hosts.settle();
      },
    },
    isUnsafe: change => {
      const [node = '', step = ''] = change.split(': ');
      return /take over|data/.test(step) && (node !== replaced || node === findPrimary(hosts));
    },
    listLosses: () => (copies[findPrimary(hosts)].hasData ? [] : ['the primary has no data']),
    listMisses: () => listMisses(hosts),
    listStopped: () => [],
  };
}

export const POSTGRESQL_TRIALS: readonly (readonly [string, (injector: Injector) => DatabaseTrial])[] = [
  ...NAMES.map(
    source =>
      [`PostgreSQL from ${source}`, (injector: Injector) => createFirstRun(source, injector)] as const,
  ),
  ['a new copy of PostgreSQL on b', injector => createLaterRun('b', {}, injector)],
  ['PostgreSQL on a new node', injector => createLaterRun('c', INSTALLED, injector)],
];
