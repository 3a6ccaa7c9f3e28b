/** A Redis on paper whose primary is on a. Its agent copies the primary over each server that has no foreign keys. */
import { performCall } from '../../../src/core/cib/perform-call.ts';
import { REDIS } from '../../../src/core/crm-language/recipes/redis.ts';
import { fillTemplate } from '../../../src/core/crm-language/recipes/templates.ts';
import { mapElements } from '../../../src/core/crm-language/references.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import { parseMark } from '../../../src/core/redis/mark.ts';
import { createRecordWrite, getProperties, readRecord } from '../../../src/core/redis/record.ts';
import { attribute, idOf, walk, withAttributes } from '../../../src/core/xml/element.ts';
import { NAMES, NODES, PaperHosts } from './paper-hosts.ts';

const { text: RECIPE } = fillTemplate('redis', REDIS, { ip: '192.0.2.9' });
const STOCK_RECIPE = `${RECIPE.replace('pacemaker:Redis', 'heartbeat:redis params wait_last_known_master=true')}property old: redis-server_REPL_INFO=a`;
const MARK = { store: 'first', generation: 1, count: 1 };
const COPY = {
  isRunning: true,
  isOfUnit: false,
  isEnabled: false,
  keepsLog: true,
  keys: ['shared'],
  keptKeys: [],
};

const isHistory = xml => xml.name === 'lrm_resource' && idOf(xml) === 'redis-server';

export class RunningRedis extends PaperHosts {
  readonly servers;
  /** The harms that the cluster would have done. */
  readonly harms = new Set<string>();

  /** `servers` has the differences from a copy. */
  constructor({ hasStockAgent = false, servers = {} }, injector) {
    super(`${NODES}${hasStockAgent ? STOCK_RECIPE : RECIPE}`, injector);
    const own = hasStockAgent ? {} : { secret: 'first', mark: MARK };
    this.servers = Object.fromEntries(NAMES.map(name => [name, { ...COPY, ...own, ...servers[name] }]));
    this.runCluster('redis', ['a']);
    if (!hasStockAgent) this.#writeRecord({ ...MARK, primary: 'a', run: 'a', mark: MARK, replicas: [] });
    this.settle();
  }

  get record() {
    return readRecord(getProperties(this.cib), 'redis-server');
  }

  get hasNewAgent(): boolean {
    return this.status.resourceById.get('redis').children[0].agent.type === 'Redis';
  }

  get isManaged(): boolean {
    return this.status.resourceById.get('redis').children[0].flags.managed;
  }

  get #isProbed(): boolean {
    return [...walk(this.cib)].filter(isHistory).every(history => attribute(history, 'type') === 'Redis');
  }

  #writeRecord(record): void {
    this.cib = performCall(this.cib, createRecordWrite(getProperties(this.cib), 'redis-server', record), {
      validate: () => [],
    }).cib;
  }

  #isCopy({ keys, mark }): boolean {
    return keys.length === 0 || mark?.store === this.record.store;
  }

  settle(): void {
    if (!this.hasNewAgent) return;
    if (this.isManaged && !this.#isProbed) this.harms.add('the servers restart for their new agent');
    if (!this.#isProbed) return;
    const { a: primary } = this.servers;
    if (this.record?.run !== 'a' || !this.#isCopy(primary)) this.harms.add('the primary is demoted');

    const roles = this.isManaged ? this.runCluster('redis', ['a']) : new Map(NAMES.map(name => [name, '']));
    const draft = new CibDraft(this.cib);
    const replicas = [];
    for (const [name, server] of Object.entries(this.servers)) {
      if (this.offHosts.has(name)) continue;
      Object.assign(server, { isRunning: roles.has(name), isOfUnit: server.isOfUnit && roles.has(name) });
      const follows =
        name !== 'a' && server.isRunning && server.secret === primary.secret && this.#isCopy(server);
      if (follows) {
        Object.assign(server, { keys: primary.keys, mark: primary.mark });
        replicas.push(name);
      }
      draft.setTransientAttribute(name, 'redis-server-state', follows ? 'replica' : 'other');
    }
    this.cib = draft.toCib();
    if (replicas.join() !== this.record.replicas.join()) this.#writeRecord({ ...this.record, replicas });
  }

  protected listChanges(input) {
    const { step } = JSON.parse(input);
    return step === 'inspect' ? [] : [step];
  }

  protected answerDaemon({ operation }) {
    if (operation !== 'refresh') return { ok: true };

    const agent = { provider: 'pacemaker', type: 'Redis' };
    this.cib = mapElements(this.cib, xml => (isHistory(xml) ? withAttributes(xml, agent) : xml));
    return { ok: true };
  }

  protected runJob(host, input) {
    const { step, values } = JSON.parse(input);
    const server = this.servers[host];
    if (step === 'inspect') return { status: 0, errors: '', output: JSON.stringify(this.#inspect(host)) };

    this.change(`${host}: ${step}`);
    if (step === 'mark') for (const copy of Object.values(this.servers)) copy.mark = parseMark(values.mark);
    if (step === 'stop') Object.assign(server, { isRunning: false, isOfUnit: false, isEnabled: false });
    if (step === 'replace')
      Object.assign(server, { keys: [], mark: undefined, keptKeys: [...server.keptKeys, ...server.keys] });
    if (step === 'enrol') server.isEnabled = false;
    if (['persist', 'follow', 'replace'].includes(step)) server.keepsLog = true;
    if (['enrol', 'follow', 'replace'].includes(step)) server.secret = values.secret;
    return { status: 0, output: '', errors: '' };
  }

  #inspect(host) {
    const { isRunning, isOfUnit, isEnabled, keepsLog, keys, mark, secret } = this.servers[host];
    const isReplicating = host !== 'a' && keys === this.servers.a.keys;
    return {
      isRunning,
      hasData: keys.length > 0,
      dataFolder: '/data',
      keptFolder: '/data.replaced-1',
      starters: [{ name: 'redis-server.service', isEnabled, dependents: [] }],
      addresses: ['*'],
      port: '6379',
      secret,
      keepsLog,
      isEnrolled: secret !== undefined,
      process: isRunning
        ? { run: host, keys: keys.length, mark, isWritable: !isReplicating, isReplicating, isOfUnit }
        : undefined,
    };
  }
}
