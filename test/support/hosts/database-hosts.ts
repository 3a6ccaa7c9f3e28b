/** Hosts on paper that answer the jobs of the scripts for PostgreSQL. */
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import type { Report } from '../../../src/core/replication/decision.ts';
import { findRecord } from '../../../src/core/replication/record.ts';
import { element } from '../../../src/core/xml/element.ts';
import {
  type Audit,
  FACTS_FORMAT,
  type HostFacts,
  parseSetupJob,
  type SetupJob,
} from '../../../src/postgresql/setup-messages.ts';
import type { HostResult } from '../../../src/system/ssh/host-command.ts';
import { onFirstTimeline } from './fake-postgresql.ts';
import { NAMES, NODES, NOW, PaperHosts } from './paper-hosts.ts';
import { Injector } from './procedure-sweep.ts';

export { NODES, NOW };

const DATABASE = `${NODES}primitive postgresql-server ocf:pacemaker:PostgreSQL params pgdata=/data
clone postgresql postgresql-server meta promotable=true
property postgresql-server-record: postgresql-server_REPL_INFO="system=7 generation=4 primary=a standby=b"\n`;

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

export class DatabaseHosts extends PaperHosts {
  readonly copies = Object.fromEntries(NAMES.map((name, i) => [name, createCopy(i)]));

  constructor({ text = DATABASE, injector = new Injector() } = {}) {
    super(text, injector);
    this.settle();
  }

  /** As the agent: promotes the recorded node unless a person's work is present, and copies it. */
  settle(): void {
    const primary = findRecord(this.status, 'postgresql-server')?.primary;
    const hasConflict = Object.values(this.copies).some(({ isManual }) => isManual);
    const roles = this.runCluster('postgresql', hasConflict ? [] : [primary]);
    for (const [name, copy] of Object.entries(this.copies)) {
      const role = roles.get(name);
      if (copy.state !== undefined) continue;
      if (copy.needsRecovery && copy.role === 'standby') endRecovery(copy);
      else if (role !== undefined && !copy.needsRecovery)
        copy.role = role === 'Promoted' ? 'primary' : 'standby';
      else if (copy.isManaged) copy.role = 'stopped';
      copy.isManaged = role !== undefined;
      copy.isStreaming = copy.role === 'standby' && [...roles.values()].includes('Promoted');
      if (copy.isStreaming && !copy.hasData)
        Object.assign(copy, { hasData: true, position: this.copies[primary].position });
    }
  }

  protected override passTime(): void {
    if (Object.values(this.copies).every(({ state }) => state === undefined)) this.settle();
  }

  protected listChanges(input: string): readonly string[] {
    return listChanges(JSON.parse(input));
  }

  #takeFromSystemd(copy: FakeCopy, { accepts }: SetupJob): void {
    const starters = (copy.audit?.starters ?? []).map(unit => ({ ...unit, isEnabled: false }));
    copy.audit &&= { ...copy.audit, starters };
    if (copy.isManaged && !accepts) return;

    // A standby receives the last checkpoint of its primary, and the control file of the primary names the begin of that record.
    const receivers = Object.values(this.copies).filter(({ role }) => role === 'standby');
    if (copy.role === 'primary' && copy.position !== undefined)
      for (const standby of receivers.filter(({ position }) => position?.system === copy.position.system))
        standby.position = { ...copy.position, lsn: copy.position.lsn + 1 };
    copy.role = 'stopped';
  }

  protected runJob(host: string, input: string): HostResult {
    const job = parseSetupJob(input);
    const copy = this.copies[host];
    const output = JSON.stringify({
      ...copy,
      audit: job.audits ? copy.audit : undefined,
      refusal: job.connectsTo && copy.refusal,
    });
    for (const change of listChanges(job)) this.change(`${host}: ${change}`);
    if (job.access) copy.password = job.access.password;
    if (job.stopsServer) this.#takeFromSystemd(copy, job);
    if (job.restoreStep === 'recover') copy.role = 'standby';
    if (job.restoreStep === 'stop') copy.role = 'stopped';
    if (job.givesUp) copy.mark = undefined;
    if (job.givesUp === 'data')
      Object.assign(copy, { hasData: false, isManual: false, isStreaming: false, needsRecovery: false });
    if (job.accepts) copy.isManual = false;
    return { status: 0, errors: '', output };
  }

  protected answerDaemon(call: ClientRequest): ClientReply {
    if (call.kind === 'attribute' && call.operation === 'delete') this.change(`${call.node}: delete report`);
    if (call.kind === 'controller' && call.operation === 'refresh') this.change(`${call.node}: clean up`);
    if (call.kind === 'attribute' && call.operation === 'query' && call.name?.endsWith('-report')) {
      const value = JSON.stringify(this.copies[call.node].report);
      return { ok: true, output: element('attributes', {}, [element('attribute', { value })]) };
    }
    const states = Object.entries(this.copies).map(([host, { state, role }]) =>
      element('attribute', { host, value: state ?? role }),
    );
    return { ok: true, output: element('attributes', {}, states) };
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
