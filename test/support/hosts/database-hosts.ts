/** The shell on a cluster on paper, whose hosts a, b and c answer the jobs of the scripts for PostgreSQL. A pause lets the cluster act. */
import { instant } from '../../../src/core/base/time.ts';
import { performCall } from '../../../src/core/cib/perform-call.ts';
import { CibDraft } from '../../../src/core/injection/cib-draft.ts';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import type { Report } from '../../../src/core/postgresql/decision.ts';
import { findRecord } from '../../../src/core/postgresql/record.ts';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { element, type XmlElement } from '../../../src/core/xml/element.ts';
import { Shell } from '../../../src/crmsh/shell/shell.ts';
import type { Audit } from '../../../src/postgresql/setup-messages.ts';
import {
  FACTS_FORMAT,
  type HostFacts,
  parseSetupJob,
  type SetupJob,
} from '../../../src/postgresql/setup-messages.ts';
import type { HostCommand } from '../../../src/system/ssh/host-command.ts';
import { startWithDc } from '../clusters/paper-cluster.ts';
import { onFirstTimeline } from './fake-postgresql.ts';
import { Injector } from './procedure-sweep.ts';
import { createTestSession } from './test-session.ts';

const NAMES = ['a', 'b', 'c'];
export const NOW = instant(Date.UTC(2026, 0, 1));
export const NODES = 'node 1: a\nnode 2: b\nnode 3: c\nprimitive power stonith:fence_xvm\n';
const DATABASE = `${NODES}primitive postgresql-server ocf:pacemaker:PostgreSQL params pgdata=/data
clone postgresql postgresql-server meta promotable=true
property postgresql-server-record: postgresql-server_REPL_INFO="system=7 generation=4 primary=a standby=b"\n`;
const COROSYNC = `nodelist {\n${NAMES.map((name, i) => `node {\nname: ${name}\nnodeid: ${i + 1}\nring0_addr: ${name}\n}\n`).join('')}}\n`;

export const AUDIT: Audit = {
  starters: [],
  misreadLines: [],
  archives: false,
  unsavedVariables: [],
  unloggedTables: [],
  missingTablespaces: [],
  lacksRoleInclude: false,
  cannotReadArchive: false,
  settings: { archive_mode: 'on' },
  furtherSettings: { work_mem: '1', jit: '1' },
  loginRules: { 'pg_hba.conf': '1' },
  pendingSettings: [],
  variables: [],
};

type FakeCopy = { -readonly [Key in keyof HostFacts]: HostFacts[Key] } & {
  /** The agent publishes this, and leaves the copy alone. */
  state?: string;
  isManaged?: boolean;
  report?: Partial<Report>;
};

/** The facts of a stopped copy without any problem. */
export const FACTS: HostFacts = {
  format: FACTS_FORMAT,
  pgdata: '/data',
  bindir: '/bin',
  version: 15,
  hasData: true,
  role: 'stopped',
  position: onFirstTimeline(100),
  lastCommit: '',
  password: 'x',
  problems: [],
  side: '/data.cluster',
  hasSeparateSettings: false,
  isManual: false,
  isGivenUp: false,
  hasLostTablespace: false,
  needsRecovery: false,
  unarchivedFiles: 0,
  unarchivedFolders: [],
  disablesArchive: false,
  sources: [],
};

const createCopy = (i: number): FakeCopy => ({
  ...FACTS,
  mark: onFirstTimeline(100),
  port: 5432,
  sources: [`192.0.2.${i + 1}`],
  audit: AUDIT,
});

const listChanges = (job: SetupJob): readonly string[] =>
  [
    job.access && `admit ${job.access.peers}`,
    job.stopsServer && 'take over',
    job.restoreStep,
    job.seeksFreeTimeline && 'seek timeline',
    job.givesUp && `${job.deletesOld ? 'delete' : 'give up'} ${job.givesUp}`,
    job.accepts && 'accept',
  ].filter(change => typeof change === 'string');

const endRecovery = (copy: FakeCopy): FakeCopy =>
  Object.assign(copy, copy.recoveryError ? { role: 'stopped' } : { role: 'primary', needsRecovery: false });

export class DatabaseHosts {
  readonly copies = Object.fromEntries(NAMES.map((name, i) => [name, createCopy(i)]));
  /** Such as `b: give up data`. */
  readonly changes: string[] = [];
  cib: XmlElement;
  elapsedMs = 0;
  beforeChange = (_change: string): unknown => undefined;
  afterPause = (): unknown => undefined;
  readonly #injector: Injector;

  constructor({ text = DATABASE, injector = new Injector() } = {}) {
    this.cib = startWithDc(text, NOW);
    this.#injector = injector;
    this.settle();
  }

  get status() {
    return readClusterStatus({ cib: this.cib, now: NOW });
  }

  /** As the agent: promotes the recorded node unless a person's work is present, and copies it. */
  settle(): void {
    const draft = new CibDraft(this.cib);
    const primary = findRecord(this.status, 'postgresql-server')?.primary;
    const hasConflict = Object.values(this.copies).some(({ isManual }) => isManual);
    for (const name of NAMES)
      draft.setTransientAttribute(
        name,
        'master-postgresql-server',
        name === primary && !hasConflict ? '9' : '-INFINITY',
      );
    const { status } = settle({ cib: draft.toCib(), now: NOW });
    this.cib = status.cib;
    const instances = status.resourceById.get('postgresql')?.children ?? [];
    for (const [name, copy] of Object.entries(this.copies)) {
      const role = instances.find(({ activeOn }) => activeOn[0]?.name === name)?.role;
      if (copy.state !== undefined) continue;
      if (copy.needsRecovery && copy.role === 'standby') endRecovery(copy);
      else if (role !== undefined && !copy.needsRecovery)
        copy.role = role === 'Promoted' ? 'primary' : 'standby';
      else if (copy.isManaged) copy.role = 'stopped';
      copy.isManaged = role !== undefined;
      copy.isStreaming = copy.role === 'standby' && instances.some(other => other.role === 'Promoted');
      if (copy.isStreaming && !copy.hasData)
        Object.assign(copy, { hasData: true, position: this.copies[primary].position });
    }
  }

  #change(text: string): void {
    this.beforeChange(text);
    this.changes.push(text);
  }

  #runCommand({ operation, input, host = 'a' }: HostCommand) {
    if (input === undefined)
      return { status: 0, errors: '', output: operation?.kind === 'read-file' ? COROSYNC : 'a\na\nb\nc\n' };
    const job = parseSetupJob(String(input));
    const copy = this.copies[host];
    const output = JSON.stringify({
      ...copy,
      audit: job.audits ? copy.audit : undefined,
      refusal: job.connectsTo && copy.refusal,
    });
    for (const change of listChanges(job)) this.#change(`${host}: ${change}`);
    if (job.restoreStep === 'recover') copy.role = 'standby';
    if (job.restoreStep === 'stop') copy.role = 'stopped';
    if (job.givesUp) copy.mark = undefined;
    if (job.givesUp === 'data')
      Object.assign(copy, { hasData: false, isManual: false, isStreaming: false, needsRecovery: false });
    if (job.accepts) copy.isManual = false;
    return { status: 0, errors: '', output };
  }

  #answer(call: ClientRequest): ClientReply {
    if (call.kind === 'cib') {
      const outcome = performCall(this.cib, call, { validate: () => [] });
      if (outcome.ok) this.cib = outcome.cib;
      if (call.xpath?.includes('REPL_INFO')) this.#change('record');
      return outcome;
    }
    if (call.kind === 'attribute' && call.operation === 'delete') this.#change(`${call.node}: delete report`);
    if (call.kind === 'controller' && call.operation === 'refresh') this.#change(`${call.node}: clean up`);
    if (call.kind === 'attribute' && call.operation === 'query' && call.name?.endsWith('-report')) {
      const value = JSON.stringify(this.copies[call.node].report);
      return { ok: true, output: element('attributes', {}, [element('attribute', { value })]) };
    }
    const states = Object.entries(this.copies).map(([host, { state, role }]) =>
      element('attribute', { host, value: state ?? role }),
    );
    return { ok: true, output: element('attributes', {}, states) };
  }

  createSession(injector = this.#injector) {
    const runCommand = injector.wrapCommands(
      async command => this.#runCommand(command),
      ({ host = 'a', input = '{}' }) => {
        const changes = listChanges(JSON.parse(String(input)));
        return { label: `${host}: ${changes}`, kind: changes.length > 0 ? 'change' : 'read' };
      },
    );
    const request = call =>
      injector.pass<ClientReply>(
        {
          label: `${call.kind} ${call.operation}`,
          kind: ['query', 'quorum'].includes(call.operation) || call.section === 'status' ? 'read' : 'change',
        },
        () => this.#answer(call),
        {
          failed: { ok: false, refusal: 'failed', message: 'refused' },
          unknown: { ok: false, refusal: 'not-connected', message: 'no answer' },
        },
      );
    const sleep = (time: number) =>
      injector.passWait('pause', () => {
        // A long wait takes few rounds.
        this.elapsedMs += 400 * time;
        if (Object.values(this.copies).every(({ state }) => state === undefined)) this.settle();
        this.afterPause();
      });
    return createTestSession(runCommand, {
      connect: async () => ({ request, close: () => undefined }),
      clock: { sleep, elapsedMs: () => this.elapsedMs, hostTime: () => ({ now: NOW, timeZone: () => 0 }) },
    });
  }

  async crm(line: string, { force = true, injector = this.#injector } = {}) {
    const { session, takeOutput, takeErrors } = this.createSession(injector);
    Object.assign(session.options, { force, checkFrequency: 'never' });
    const ok = await new Shell(session).executeLine(line);
    // Each run of a script begins with the same conditions.
    const errors = takeErrors().replace(/^INFO: Condition: .*\n/gm, '');
    return { status: ok ? 0 : session.failureStatus, output: takeOutput(), errors };
  }
}

export const BEGIN = 'script run postgresql-restore primary=a';
export const FINISH = `${BEGIN} step=finish`;
export const RESTORED = { isManual: true, needsRecovery: true, position: onFirstTimeline(50) };

/** The first step of a restore is done, and a person has changed the copy on a. */
export async function beginRestore(
  change: Partial<FakeCopy> = RESTORED,
  injector?: Injector,
): Promise<DatabaseHosts> {
  const hosts = new DatabaseHosts({ injector });
  await hosts.crm(BEGIN, { injector: new Injector() });
  Object.assign(hosts.copies.a, change);
  hosts.changes.length = 0;
  return hosts;
}
