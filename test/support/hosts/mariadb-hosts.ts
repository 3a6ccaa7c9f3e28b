/** Hosts on paper with a replicated MariaDB, whose data are named rows. The length of their list is the position. */
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import type { Position } from '../../../src/core/replication/position.ts';
import { type DatabaseRecord, findRecord, formatRecord } from '../../../src/core/replication/record.ts';
import { element } from '../../../src/core/xml/element.ts';
import type { MariaDbFacts, MariaDbJob } from '../../../src/databases/mariadb/set-up/steps.ts';
import type { HostResult } from '../../../src/system/ssh/host-command.ts';
import { load } from '../clusters/paper-cluster.ts';
import { NAMES, NODES, PaperHosts } from './paper-hosts.ts';
import { Injector } from './procedure-sweep.ts';

export interface FakeCopy {
  isRunning: boolean;
  isEnabled: boolean;
  /** The cluster has started its instance. */
  isManaged: boolean;
  rows: readonly string[];
  /** The rows that a new copy has moved aside. */
  keptRows: readonly string[];
  system: string | undefined;
  isUnstarted: boolean;
  isGivenUp: boolean;
  mark: Position | undefined;
  password: string | undefined;
  /** The agent publishes this, and leaves the copy alone. */
  state?: string | undefined;
  /** These override the reported ones. */
  facts?: Partial<MariaDbFacts>;
}

/** A server that its package has just started. */
export const INSTALLED: FakeCopy = {
  isRunning: true,
  isEnabled: true,
  isManaged: false,
  rows: [],
  keptRows: [],
  system: undefined,
  isUnstarted: false,
  isGivenUp: false,
  mark: undefined,
  password: undefined,
};

const locate = ({ system = '', rows }: Partial<FakeCopy>): Position => ({
  system,
  ancestors: [],
  timeline: { id: 1, begin: 0 },
  lsn: rows?.length ?? 0,
});

/** A copy of the database of `DATABASE`. */
export const createCopy = (...rows: readonly string[]): FakeCopy => ({
  ...INSTALLED,
  isEnabled: false,
  isManaged: true,
  rows,
  system: '7',
  mark: locate({ system: '7', rows }),
  password: 'secret',
});

export const formatProperty = (record: DatabaseRecord): string =>
  `property mariadb-server-record: mariadb-server_REPL_INFO="${formatRecord(record)}"\n`;

export const DATABASE = `primitive mariadb-server ocf:pacemaker:MariaDB
clone mariadb mariadb-server meta promotable=true
${formatProperty({ system: '7', generation: 4, primary: 'a' })}`;

const hasData = ({ isGivenUp, system, rows }: FakeCopy): boolean =>
  !isGivenUp && (system !== undefined || rows.length > 0);

export class MariaDbHosts extends PaperHosts {
  readonly copies: Readonly<Record<string, FakeCopy>>;
  primary: string | undefined;
  /** The hosts on which the agent has met a server that it had not started. */
  readonly strayNodes: string[] = [];

  constructor(
    copies: Readonly<Record<string, Partial<FakeCopy>>>,
    { text = '', injector = new Injector() } = {},
  ) {
    super(`${NODES}${text}`, injector);
    this.copies = Object.fromEntries(NAMES.map(name => [name, { ...INSTALLED, ...copies[name] }]));
    this.settle();
  }

  get record(): DatabaseRecord | undefined {
    return findRecord(this.status, 'mariadb-server');
  }

  /** As the agent: only the recorded node, with all marks, and not beside a backup. */
  #findPromotable(): string | undefined {
    const { record } = this;
    const copy = record && this.copies[record.primary];
    if (!copy || !hasData(copy) || copy.system !== record.system) return undefined;
    if (this.primary === record.primary) return record.primary;

    const isObstacle = (other: FakeCopy): boolean =>
      (hasData(other) && other.system === undefined) ||
      (other.mark !== undefined && (other.mark.system !== copy.system || other.mark.lsn > copy.rows.length));
    return Object.values(this.copies).some(isObstacle) ? undefined : record.primary;
  }

  /** Returns the state. */
  #tend(name: string): string {
    const copy = this.copies[name];
    const source = this.primary === undefined ? undefined : this.copies[this.primary];
    if (copy.state !== undefined) return copy.state;
    if (copy.password === undefined) return 'hindered: no password';
    if (source !== undefined && !hasData(copy))
      Object.assign(copy, {
        keptRows: [...copy.keptRows, ...copy.rows],
        system: source.system,
        isGivenUp: false,
      });

    copy.isRunning = copy.system !== undefined;
    copy.isUnstarted = false;
    if (source === undefined) return 'waiting';
    if (copy.system !== source.system) return 'conflict: other data';

    Object.assign(copy, { rows: source.rows, mark: locate(source) });
    return copy === source ? 'primary' : 'standby';
  }

  settle(): void {
    const promotable = this.#findPromotable();
    const roles = this.runCluster('mariadb', promotable === undefined ? [] : [promotable]);
    this.primary = NAMES.find(name => roles.get(name) === 'Promoted');

    const draft = new CibDraft(this.cib);
    const standbys: string[] = [];
    for (const name of NAMES) {
      const copy = this.copies[name];
      if (!roles.has(name)) {
        if (copy.isManaged) Object.assign(copy, { isRunning: false, isManaged: false });
        continue;
      }

      if (copy.isRunning && !copy.isManaged && copy.password !== undefined) this.strayNodes.push(name);
      copy.isManaged = true;
      const state = this.#tend(name);
      draft.setTransientAttribute(name, 'mariadb-server-state', state);
      if (state === 'standby') standbys.push(name);
    }
    this.cib = draft.toCib();

    const { record } = this;
    if (record !== undefined && this.primary !== undefined && record.standby !== standbys[0])
      this.cib = load(
        this.cib,
        formatProperty({ ...record, generation: record.generation + 1, standby: standbys[0] }),
      );
  }

  protected listChanges(input: string): readonly string[] {
    const { step }: MariaDbJob = JSON.parse(input);
    return step === 'inspect' || step === 'audit' ? [] : [step];
  }

  protected answerDaemon(call: ClientRequest): ClientReply {
    if (call.kind !== 'attribute' || call.operation !== 'query') return { ok: true };
    const reports = Object.entries(this.copies).map(([host, copy]) =>
      element('attribute', { host, value: JSON.stringify({ state: 'standby', position: locate(copy) }) }),
    );
    return { ok: true, output: element('attributes', {}, reports) };
  }

  #inspect(copy: FakeCopy): MariaDbFacts {
    const { isRunning, isEnabled, isGivenUp, isUnstarted, system, mark, password, rows } = copy;
    return {
      ...{ isRunning, isGivenUp, isUnstarted, system, mark, password },
      hasData: hasData(copy),
      hasOwnTables: rows.length > 0,
      dataFolder: '/var/lib/mysql',
      keptFolder: '/var/lib/mysql.replaced-1',
      starters: [{ name: 'mariadb.service', isOwn: true, isEnabled, dependents: [] }],
      version: '10.11',
      socket: '/run/mysqld/mysqld.sock',
      log: '/var/log/mysql/error.log',
      port: '3306',
      refusedOptions: [],
      dataProblems: [],
      hasBinaryLog: false,
      trustsCreators: true,
      addedFiles: ['/own.cnf'],
      dataBytes: 100,
      freeBytes: 1000,
      ...copy.facts,
    };
  }

  protected runJob(host: string, input: string): HostResult {
    const { step, values }: MariaDbJob = JSON.parse(input);
    const copy = this.copies[host];
    const answer = (result: object): HostResult => ({
      status: 0,
      errors: '',
      output: JSON.stringify(result),
    });
    if (step === 'inspect') return answer(this.#inspect(copy));
    if (step === 'audit') return answer({ objections: [] });

    this.change(`${host}: ${step}`);
    const needsStop = ['lead', 'follow', 'replace'].includes(step);
    if (needsStop && copy.isRunning)
      return { status: 1, output: '', errors: 'something has started MariaDB again' };

    if (step === 'stop') Object.assign(copy, { isRunning: false, isEnabled: false });
    if (needsStop || step === 'admit') copy.password = values?.secret;
    if (step !== 'stop' && step !== 'admit') copy.mark = undefined;
    if (step === 'replace' || step === 'give-up') copy.isGivenUp = true;
    if (step === 'lead') Object.assign(copy, { system: values?.domain, isUnstarted: true, isGivenUp: false });
    return answer({});
  }
}
