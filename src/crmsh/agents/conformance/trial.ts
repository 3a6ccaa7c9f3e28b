/** Runs the actions of an agent as the executor would, but cut off from the cluster, and judges each result. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Environment } from '../../../client/open.ts';
import type { AgentReference } from '../../../core/daemons/contract.ts';
import { findMissingCommand } from '../../../core/daemons/executor/mistakes.ts';
import { interpretExit, isService, listLastLines } from '../../../core/daemons/executor/outcome.ts';
import { parseIntervalOrZero } from '../../../core/model/interval.ts';
import { NODE_FOLDER_VARIABLE, pathsOf } from '../../../core/model/node-paths.ts';
import { formatExitStatus } from '../../../core/model/operation-status-text.ts';
import { FEATURE_SET } from '../../../core/model/version.ts';
import { attribute, type XmlElement } from '../../../core/xml/element.ts';
import { listMetadata } from '../../../planning/agents/metadata-checks.ts';
import { getName } from '../../../planning/agents/primitives.ts';
import { listNodeProcesses } from '../../../system/node-processes.ts';
import { readProcess } from '../../../system/process-table.ts';
import { findNodeFolders } from '../../../tools/shared/node-folders.ts';
import { type AgentOutcome, runAgent } from '../../../tools/shared/run-agent.ts';
import type { Verdict } from './verdicts.ts';

export const TEST_RESOURCE = 'ra-test';
const DEFAULT_TIMEOUT_MS = 20_000;
const OUTPUT_LINES = 5;

type Parameters = Readonly<Record<string, string>>;

export interface Subject {
  readonly agent: AgentReference;
  /** The file of an agent that is not installed. */
  readonly program?: string;
  readonly parameters: Parameters;
}

export interface Step {
  readonly action: string;
  readonly parameters?: Parameters;
  /** The exit statuses that are right. The first one is the usual one. */
  readonly expected: readonly number[];
  /** Updates `Trial.parts`, which needs a search of all processes. */
  readonly listsParts?: true;
  /** The advice for a wrong exit status. */
  readonly remedy: string;
}

export interface StepResult extends Verdict {
  /** Absent if the agent has not exited by itself. */
  readonly exitStatus?: number;
}

export class Trial {
  /** Absent until the agent has printed them. */
  metadata: XmlElement | undefined;
  /** The processes, addresses and mounts of the service, as `verify-stop` finds them. */
  parts: readonly string[] = [];
  readonly #subject: Subject;
  readonly #folder = mkdtempSync(join(tmpdir(), 'ra-test-'));
  readonly #environment: Environment;

  /** A promotion score or another attribute that the agent sets must not move a resource: it gets a CIB of its own. */
  constructor(subject: Subject, environment: Environment) {
    this.#subject = subject;
    const nodeFolder = findNodeFolders(environment)[0] ?? environment[NODE_FOLDER_VARIABLE];
    const file = join(this.#folder, 'cib.xml');
    writeFileSync(file, formatScratchCib(hostname()));
    this.#environment = {
      ...environment,
      HA_RSCTMP: environment.HA_RSCTMP ?? pathsOf(nodeFolder).agentStateFolder,
      CIB_file: file,
      CIB_shadow: undefined,
      [NODE_FOLDER_VARIABLE]: this.#folder,
    };
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  listActions(name: string): readonly XmlElement[] {
    return this.metadata === undefined
      ? []
      : listMetadata(this.metadata, 'action').filter(a => getName(a) === name);
  }

  hasAction(name: string): boolean {
    return this.listActions(name).length > 0;
  }

  get isOcf(): boolean {
    return this.#subject.agent.standard === 'ocf';
  }

  get isPromotable(): boolean {
    return this.hasAction('promote') && this.#subject.parameters.CRM_meta_promotable !== 'false';
  }

  /** The processes that actions have left behind, as `PID (NAME)`. */
  listProcesses(): readonly string[] {
    return listNodeProcesses(this.#folder).map(id =>
      id < 0 ? `process group ${-id}` : `${id} (${readProcess(id)?.name ?? 'ended'})`,
    );
  }

  /** Without parameters, as the cluster does. */
  readMetadata(): Promise<AgentOutcome> {
    const call = {
      action: 'meta-data',
      parameters: {},
      resource: TEST_RESOURCE,
      timeout: DEFAULT_TIMEOUT_MS,
    };
    return runAgent({ ...this.#subject, ...call }, this.#environment);
  }

  async run(step: Step): Promise<StepResult> {
    const { agent } = this.#subject;
    const timeouts = this.listActions(step.action).map(action =>
      parseIntervalOrZero(attribute(action, 'timeout')),
    );
    const timeout = Math.max(0, ...timeouts) || DEFAULT_TIMEOUT_MS;
    const parameters = {
      ...this.#createMetaParameters(timeout),
      ...step.parameters,
      ...this.#subject.parameters,
    };
    const action = isService(agent.standard) && step.action === 'monitor' ? 'status' : step.action;
    const call = { ...this.#subject, action, parameters, resource: TEST_RESOURCE, timeout };
    const startedAt = performance.now();
    const outcome = await runAgent(
      step.listsParts ? { ...call, recordFolder: this.#folder } : call,
      this.#environment,
    );
    const duration = Math.round(performance.now() - startedAt);
    if (outcome.kind !== 'ended') return judgeMissingExit(outcome, timeout);
    this.parts = outcome.parts ?? this.parts;
    const { exitStatus, exitReason } = interpretExit(
      { agent, operation: step.action, asker: 'controller' },
      outcome,
    );
    return { ...judgeExit(step, { ...outcome, exitStatus, exitReason, duration, timeout }), exitStatus };
  }

  #createMetaParameters(timeout: number): Parameters {
    const limits = [
      'clone_max',
      'clone_node_max',
      'promoted_max',
      'promoted_node_max',
      'master_max',
      'master_node_max',
    ];
    const clone = {
      ...Object.fromEntries(limits.map(name => [name, '1'])),
      clone: '0',
      promotable: 'true',
      globally_unique: 'false',
      notify: String(this.hasAction('notify')),
    };
    const meta = { timeout: String(timeout), on_node: hostname(), ...(this.isPromotable ? clone : {}) };
    return {
      crm_feature_set: FEATURE_SET,
      ...Object.fromEntries(Object.entries(meta).map(([name, value]) => [`CRM_meta_${name}`, value])),
    };
  }
}

const formatScratchCib = (node: string): string =>
  `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
<nodes><node id="1" uname="${node}"/></nodes><resources/><constraints/></configuration>
<status><node_state id="1" uname="${node}" in_ccm="true" crmd="online" join="member"/></status></cib>`;

function judgeMissingExit(outcome: Exclude<AgentOutcome, { kind: 'ended' }>, timeout: number): Verdict {
  if (outcome.kind === 'not-run') {
    const remedy =
      outcome.signal &&
      'the agent has crashed, or has killed its own processes: check its kill and pkill commands';
    return { grade: 'FAILED', text: outcome.error, remedy };
  }
  const { summary = 'the agent did not end', details = [] } = outcome.record ?? {};
  return {
    grade: 'FAILED',
    text: `timed out after ${timeout / 1000} s: ${summary}`,
    details,
    remedy:
      'run the service in the background and limit each wait; if the action is only slow, advise a longer timeout',
  };
}

interface AgentRun {
  readonly exitStatus: number;
  readonly exitReason: string | undefined;
  readonly stdout: string;
  readonly stderr: string;
  readonly duration: number;
  readonly timeout: number;
}

const formatStatus = (status: number): string => `${status} (${formatExitStatus(status)})`;

function judgeExit(step: Step, run: AgentRun): Verdict {
  const { exitStatus, exitReason, stdout, stderr, duration, timeout } = run;
  const errorLines = listLastLines(stderr.replace(/^ocf-exit-reason:.*/gm, ''), Number.POSITIVE_INFINITY);
  const command = findMissingCommand(errorLines);
  const installation =
    command && `install ${command}, or correct its name; if it is missing, the agent should exit 5`;
  if (!step.expected.includes(exitStatus)) {
    const reason = exitReason === undefined ? '' : `: ${exitReason}`;
    const isolation = stderr.includes('no cluster answers') ? NEEDS_CLUSTER : undefined;
    return {
      grade: 'FAILED',
      text: `exit status ${formatStatus(exitStatus)} instead of ${formatStatus(step.expected[0] ?? 0)}${reason}`,
      details: [...listLastLines(stdout, OUTPUT_LINES), ...errorLines.slice(-OUTPUT_LINES)],
      remedy: installation ?? isolation ?? step.remedy,
    };
  }
  if (command !== undefined)
    return { grade: 'warning', text: `the command ${command} was not found`, remedy: installation };
  const text = `${formatStatus(exitStatus)} after ${duration} ms`;
  if (duration <= timeout / 2) return { grade: 'ok', text };
  const remedy = 'advise a longer timeout in the metadata: a busy host needs several times as long';
  return { grade: 'warning', text: `${text}, more than half of the timeout of ${timeout / 1000} s`, remedy };
}

const NEEDS_CLUSTER =
  'this agent needs a running cluster, which the test hides from it: use "crm configure rsctest"';
