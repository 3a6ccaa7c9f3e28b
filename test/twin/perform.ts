/** Performs the steps of a scenario on a cluster, and observes the cluster at rest after each. */
import { createPatchset } from '../../src/core/cib/patchset/create.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import type { Call, Cluster, CommandResult, Observation } from './cluster.ts';
import { editCib, parseDocument } from './configuration.ts';
import { type Instruction, listHosts, listLines, listSteps, type Scenario, type Step } from './scenario.ts';

const POLL_MS = 700;
/** At rest, the CIB and the calls have not changed for so long, and the DC is idle. */
const QUIET_MS = 1200;
const TIMEOUT_MS = 120_000;
/** A monitor that is to notice a fault needs an interval of 2 s. */
const MONITOR_TIMEOUT_MS = 12_000;
/** A call without an end is taken as killed after this time. */
const CALL_TIMEOUT_MS = 30_000;
const STATUS_OPTIONS =
  '--one-shot --inactive --failcounts --operations --show-node-attributes --fence-history=2';

export const quote = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

export const readInterval = ({ environment }: Call): number =>
  Number(environment.OCF_RESKEY_CRM_meta_interval ?? 0);

export async function performScenario(scenario: Scenario, cluster: Cluster): Promise<readonly Observation[]> {
  const run = new Run(scenario, cluster);
  await run.startCluster();
  const observations: Observation[] = [];
  for (const step of listSteps(scenario)) observations.push(await run.performStep(step));
  return observations;
}

class Run {
  readonly #scenario: Scenario;
  readonly #cluster: Cluster;
  readonly #members: readonly string[];
  readonly #isolated = new Set<string>();
  /** The member that gets the commands: the first one that answers. */
  #observer = 'node1';
  #timeouts: string[] = [];
  #monitors: readonly string[] | undefined;
  #reportedCalls = 0;

  constructor(scenario: Scenario, cluster: Cluster) {
    this.#scenario = scenario;
    this.#cluster = cluster;
    this.#members = listHosts(scenario).members;
  }

  /** node1 starts first, so that it is the DC with both products. */
  async startCluster(): Promise<void> {
    if (this.#scenario.isStopped) return;
    await this.#start(['node1']);
    if (this.#members.length > 1) await this.#start(this.#members.slice(1));
    if (this.#timeouts.length > 0) throw new Error(`the cluster has not started: ${this.#timeouts}`);
  }

  async performStep({ instructions }: Step): Promise<Observation> {
    this.#timeouts = [];
    this.#monitors = undefined;
    const commands: Record<string, CommandResult> = {};
    for (const [index, instruction] of instructions.entries()) {
      const result = await this.#perform(instruction);
      if (result !== undefined) commands[index] = result;
    }
    const cib = await this.#waitForRest();
    const readStatus = async (options: string) =>
      cib === '' ? '' : (await this.#cluster.runTool(this.#observer, `crm_mon ${options}`)).output;
    const allCalls = this.#listNewsworthyCalls();
    const calls = structuredClone(allCalls.slice(this.#reportedCalls));
    this.#reportedCalls = allCalls.length;
    return {
      commands,
      timeouts: this.#timeouts,
      calls,
      monitors: this.#monitors,
      cib,
      statusText: await readStatus(STATUS_OPTIONS),
      statusXml: await readStatus(`${STATUS_OPTIONS} --output-as=xml`),
      hosts: await this.#cluster.observeHosts(),
    };
  }

  async #perform(instruction: Instruction): Promise<CommandResult | undefined> {
    const { verb, host = this.#observer, text, words } = instruction;
    const [node = '', subject = '', ...rest] = words;
    const cluster = this.#cluster;
    switch (verb) {
      case 'tool':
        return cluster.runTool(
          host,
          text,
          this.#scenario.input && listLines(this.#scenario.input).join('\n'),
        );
      case 'shell':
      case 'look':
        return cluster.runShell(host, text);
      case 'configure':
      case 'delete':
      case 'rename':
        return this.#edit(instruction);
      case 'fail':
        cluster.setFault(
          `${node}.${subject}.${rest[0]}`,
          rest[1] ?? '',
          rest[2] === 'always' ? 'always' : 'once',
        );
        if (rest[0] === 'monitor') await this.#waitForMonitor(node, subject);
        break;
      case 'repair':
        cluster.clearFaults();
        break;
      case 'crash':
        await cluster.setService(node, subject, undefined);
        if (rest[0] !== 'unnoticed') await this.#waitForMonitor(node, subject);
        break;
      case 'activate':
        await cluster.setService(node, subject, rest[0] === 'promoted' ? 'promoted' : 'started');
        break;
      case 'start':
        await this.#start(words);
        break;
      case 'stop':
      case 'power-off':
      case 'isolate':
        if (verb === 'isolate') for (const name of words) this.#isolated.add(name);
        await cluster.control(verb, words);
        await this.#waitForMembers(words, 'left');
        break;
      case 'power-on':
      case 'heal':
        if (verb === 'heal') this.#isolated.clear();
        await cluster.control(verb, words);
        break;
      case 'wait':
        await this.#watchMonitors(Number(node) * 1000);
        break;
      case 'until':
        await this.#waitForStatus(new RegExp(text));
        break;
    }
    return undefined;
  }

  async #edit(instruction: Instruction): Promise<CommandResult | undefined> {
    const cib = parseDocument(await this.#queryCib());
    if (cib === undefined) return { status: 1, output: '', errors: 'no member answers' };
    const patchset = createPatchset(cib, editCib(cib, instruction, this.#scenario), {
      withoutVersions: true,
    });
    if (patchset === undefined) return undefined;
    const command = `cibadmin --patch --xml-text ${quote(formatXml(patchset))}`;
    return this.#cluster.runTool(instruction.host ?? this.#observer, command);
  }

  async #start(hosts: readonly string[]): Promise<void> {
    await this.#cluster.control('start', hosts);
    await this.#waitForMembers(hosts, 'joined');
  }

  /** Returns an empty text if no member answers. */
  async #queryCib(): Promise<string> {
    for (const member of this.#members.filter(name => !this.#isolated.has(name))) {
      const { status, output } = await this.#cluster.runTool(member, 'cibadmin --query');
      if (status !== 0) continue;
      this.#observer = member;
      return output;
    }
    return '';
  }

  async #waitUntil(name: string, condition: () => Promise<boolean> | boolean, limit = TIMEOUT_MS) {
    for (const end = this.#cluster.now() + limit; !(await condition()); await this.#cluster.pause(POLL_MS)) {
      if (this.#cluster.now() < end) continue;
      this.#timeouts.push(name);
      return;
    }
  }

  #waitForMembers(hosts: readonly string[], change: 'joined' | 'left'): Promise<void> {
    const members = hosts.filter(name => this.#members.includes(name));
    return this.#waitUntil(`${members} ${change}`, async () => {
      const cib = await this.#queryCib();
      const states = members.map(
        name => new RegExp(`<node_state [^>]*uname="${name}"[^>]*`).exec(cib)?.[0] ?? '',
      );
      if (change === 'left') return states.every(state => !/ in_ccm="(?!false|0")/.test(state));
      return / dc-uuid=/.test(cib) && states.every(state => / join="member"/.test(state));
    });
  }

  #waitForMonitor(node: string, subject: string): Promise<void> {
    const first = this.#cluster.readCalls().length;
    const isNoticed = () => {
      const calls = this.#cluster.readCalls().slice(first);
      return calls.some(call => call.subject === subject && ['any', call.node].includes(node));
    };
    return this.#waitUntil(`monitor of ${subject}`, isNoticed, MONITOR_TIMEOUT_MS);
  }

  /** Runs `crm_mon` only after changes of the CIB, since it costs more than a query. */
  #waitForStatus(pattern: RegExp): Promise<void> {
    let lastCib = '';
    return this.#waitUntil(pattern.source, async () => {
      const cib = await this.#queryCib();
      if (cib === lastCib) return false;
      lastCib = cib;
      return pattern.test((await this.#cluster.runTool(this.#observer, `crm_mon ${STATUS_OPTIONS}`)).output);
    });
  }

  async #watchMonitors(duration: number): Promise<void> {
    const first = this.#cluster.readCalls().length;
    await this.#cluster.pause(duration);
    const monitors = this.#cluster
      .readCalls()
      .slice(first)
      .filter(
        call => call.action === 'monitor' && readInterval(call) > 0 && readInterval(call) * 2 <= duration,
      )
      .map(call => `${call.node} ${call.subject} ${readInterval(call)}`);
    this.#monitors = [...new Set(monitors)].sort();
  }

  /** Returns the CIB. Reading the calls costs nothing, so the CIB is queried only while no agent is called. */
  async #waitForRest(): Promise<string> {
    const cluster = this.#cluster;
    const readResults = () =>
      this.#listNewsworthyCalls()
        .slice(this.#reportedCalls)
        .map(call => call.result ?? 'running')
        .join();
    let cib: string | undefined;
    let results = '';
    let calledAt = cluster.now();
    await this.#waitUntil('rest', async () => {
      if (readResults() !== results) [results, calledAt, cib] = [readResults(), cluster.now(), undefined];
      if (cluster.now() - calledAt < (results.includes('running') ? CALL_TIMEOUT_MS : POLL_MS)) return false;
      const before = cib ?? (await this.#queryCib());
      await cluster.pause(QUIET_MS);
      if (readResults() !== results) return false;
      const isIdle = before === '' || (await this.#isIdle(before));
      cib = await this.#queryCib();
      return isIdle && cib === before && readResults() === results;
    });
    return cib ?? this.#queryCib();
  }

  async #isIdle(cib: string): Promise<boolean> {
    const dc = / dc-uuid="(\d+)"/.exec(cib)?.[1];
    if (dc === undefined) return false;
    const { output, errors } = await this.#cluster.runTool(this.#observer, `crmadmin --status node${dc}`);
    return `${output}${errors}`.includes('S_IDLE');
  }

  /** Omits the runs of a recurring monitor that equal the run before, and those that have not ended. */
  #listNewsworthyCalls(): readonly Call[] {
    const lastRuns = new Map<string, Map<number, string>>();
    return this.#cluster.readCalls().filter(call => {
      const key = `${call.node} ${call.subject}`;
      if (call.action !== 'monitor') {
        if (/^(?:start|stop|promote|demote|migrate_from|reload)/.test(call.action)) lastRuns.delete(key);
        return true;
      }
      if (call.result === undefined) return false;
      const runs = lastRuns.get(key) ?? new Map<number, string>();
      const run = `${call.result} ${call.input} ${JSON.stringify(call.environment)}`;
      const isRepetition = runs.get(readInterval(call)) === run;
      lastRuns.set(key, runs.set(readInterval(call), run));
      return !isRepetition;
    });
  }
}
