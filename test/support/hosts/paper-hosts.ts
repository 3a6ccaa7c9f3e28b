/** The shell on a cluster on paper, whose hosts a, b and c answer the jobs of a database. A pause lets the cluster act. */
import { instant } from '../../../src/core/base/time.ts';
import { performCall } from '../../../src/core/cib/perform-call.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import type { ClusterStatus } from '../../../src/core/status/cluster-status.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { Shell } from '../../../src/crmsh/shell/shell.ts';
import type { HostCommand, HostResult } from '../../../src/system/ssh/host-command.ts';
import { startWithDc } from '../clusters/paper-cluster.ts';
import type { CommandResult } from './procedure-judge.ts';
import type { Injector } from './procedure-sweep.ts';
import { createTestSession } from './test-session.ts';

export const NAMES = ['a', 'b', 'c'];
export const NOW = instant(Date.UTC(2026, 0, 1));
export const NODES = 'node 1: a\nnode 2: b\nnode 3: c\nprimitive power stonith:fence_xvm\n';
const COROSYNC = `nodelist {\n${NAMES.map((name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: ${name}\n}\n`).join('')}}\n`;

const REPLIES = {
  failed: { ok: false, refusal: 'failed', message: 'refused' },
  unknown: { ok: false, refusal: 'not-connected', message: 'no answer' },
} as const;

/** Other commands have an input, too, such as the check of an address. */
const readJob = ({ script, input }: HostCommand): string | undefined =>
  script.includes('bin/launch') && input !== undefined ? String(input) : undefined;

export abstract class PaperHosts {
  /** Such as `b: give up data`. */
  readonly changes: string[] = [];
  /** The hosts that ssh does not reach. */
  readonly offHosts = new Set<string>();
  cib: XmlElement;
  elapsedMs = 0;
  beforeChange = (_change: string): unknown => undefined;
  beforeQuery = (): unknown => undefined;
  afterPause = (): unknown => undefined;
  readonly #injector: Injector;

  constructor(text: string, injector: Injector) {
    this.cib = startWithDc(text, NOW);
    this.#injector = injector;
  }

  get status(): ClusterStatus {
    return readClusterStatus({ cib: this.cib, now: NOW });
  }

  /** Lets the cluster and the agent act. */
  abstract settle(): void;
  /** Words for the changes of a job. An inspection has none. */
  protected abstract listChanges(input: string): readonly string[];
  protected abstract runJob(host: string, input: string): HostResult;
  protected abstract answerDaemon(call: ClientRequest): ClientReply;

  protected passTime(): void {
    this.settle();
  }

  protected change(text: string): void {
    this.beforeChange(text);
    this.changes.push(text);
  }

  /** Runs the transitions, with these promotion scores. Returns the role of the clone's instance on each node that has one. */
  protected runCluster(id: string, promotable: readonly string[]): ReadonlyMap<string | undefined, string> {
    const draft = new CibDraft(this.cib);
    for (const name of NAMES)
      draft.setTransientAttribute(name, `master-${id}-server`, promotable.includes(name) ? '9' : '-INFINITY');
    const { status } = settle({ cib: draft.toCib(), now: NOW });
    this.cib = status.cib;

    const instances = status.resourceById.get(id)?.children ?? [];
    return new Map(instances.map(({ activeOn, role }) => [activeOn[0]?.name, role]));
  }

  #runCommand(command: HostCommand): HostResult {
    const { operation, host = 'a' } = command;
    if (this.offHosts.has(host)) return { status: 255, output: '', errors: 'No route to host' };
    const job = readJob(command);
    if (job !== undefined) return this.runJob(host, job);
    return { status: 0, errors: '', output: operation?.kind === 'read-file' ? COROSYNC : 'a\na\nb\nc\n' };
  }

  async #answer(call: ClientRequest): Promise<ClientReply> {
    if (call.kind !== 'cib') return this.answerDaemon(call);
    if (call.operation === 'query') await this.beforeQuery();

    const outcome = performCall(this.cib, call, { validate: () => [] });
    if (outcome.ok) this.cib = outcome.cib;
    if (call.xpath?.includes('REPL_INFO')) this.change('record');
    return outcome;
  }

  createSession(injector = this.#injector) {
    const runCommand = injector.wrapCommands(
      async command => this.#runCommand(command),
      command => {
        const job = readJob(command);
        const changes = job === undefined ? [] : this.listChanges(job);
        return { label: `${command.host ?? 'a'}: ${changes}`, kind: changes.length > 0 ? 'change' : 'read' };
      },
    );
    const request = call =>
      injector.pass<ClientReply>(
        {
          label: `${call.kind} ${call.operation}${call.section === 'status' ? ' mark' : ''}`,
          kind: ['query', 'quorum'].includes(call.operation) || call.section === 'status' ? 'read' : 'change',
        },
        () => this.#answer(call),
        REPLIES,
      );
    const sleep = (time: number) =>
      injector.passWait('pause', () => {
        // A long wait takes few rounds.
        this.elapsedMs += 400 * time;
        this.passTime();
        this.afterPause();
      });
    return createTestSession(runCommand, {
      connect: async () => ({ request, close: () => undefined }),
      clock: { sleep, elapsedMs: () => this.elapsedMs, hostTime: () => ({ now: NOW, timeZone: () => 0 }) },
    });
  }

  async crm(line: string, { force = true, injector = this.#injector } = {}): Promise<CommandResult> {
    const { session, takeOutput, takeErrors } = this.createSession(injector);
    Object.assign(session.options, { force, checkFrequency: 'never' });
    const ok = await new Shell(session).executeLine(line);
    // Each run of a script begins with the same conditions.
    const errors = takeErrors().replace(/^INFO: Condition: .*\n/gm, '');
    return { status: ok ? 0 : session.failureStatus, output: takeOutput(), errors };
  }
}
