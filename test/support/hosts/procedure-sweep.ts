/** Each fault at each step: runs a procedure once to find its steps, and then once for each step and fault, on new hosts. */
import type { CommandRunner, HostCommand } from '../../../src/system/ssh/host-command.ts';
import { type CommandResult, type Inspection, judgeTrial } from './procedure-judge.ts';

/** After `failure` and `timeout` the step has not happened. All other faults follow the step. */
const READ_FAULTS = ['failure', 'timeout'];
const PROCESS_FAULTS = ['interruption', 'hang-up', 'kill'];

export interface Step {
  readonly label: string;
  /** No event follows a `read`: no procedure can notice a change between its last check and its action. */
  readonly kind: 'read' | 'change' | 'wait';
}

export interface SweptHosts {
  /** Runs the command. Each of its steps must pass the injector. */
  readonly run: () => Promise<CommandResult>;
  readonly inspect: (result: CommandResult | undefined) => Inspection | Promise<Inspection>;
  /** Further faults by their names, such as the change of a colleague. */
  readonly events: Readonly<Record<string, () => unknown>>;
  /** After a success, a repetition must change nothing. */
  readonly isRepeatable?: boolean;
}

export class Killed extends Error {}

/** Like SIGINT, but not for the test runner. Returns whether a procedure runs. */
export function interruptProcedures(): boolean {
  const listeners = process.listeners('SIGINT').filter(({ name }) => name === 'interrupt');
  for (const listener of listeners) listener('SIGINT');
  return listeners.length > 0;
}

/** The fault meets the first step that `isAt` accepts. */
interface Target {
  readonly fault: string;
  readonly isAt: (key: string, step: Step) => boolean;
}

export class Injector {
  /** By a key. Equal steps between two changes count as one. */
  readonly steps = new Map<string, Step>();
  events: SweptHosts['events'] = {};
  /** The fault, when it has occurred. */
  injected: string | undefined;
  /** The label of the step that it has met. */
  faultyStep: string | undefined;
  readonly #target: Target | undefined;
  #changes = 0;

  constructor(target?: Target) {
    this.#target = target;
  }

  /** `results`: the answers that the procedure gets in place of the result of the step. */
  async pass<Result>(
    step: Step,
    perform: () => Result | Promise<Result>,
    results: { readonly failed: Result; readonly unknown: Result },
  ): Promise<Result> {
    if (this.injected === 'kill') throw new Killed();
    if (step.kind === 'change') this.#changes += 1;
    const key = `${this.#changes} ${step.label}`;
    const fault =
      this.injected === undefined && this.#target?.isAt(key, step) ? this.#target.fault : undefined;
    this.steps.set(key, step);
    if (fault === undefined) return perform();
    this.injected = fault;
    this.faultyStep = step.label;
    if (READ_FAULTS.includes(fault)) return fault === 'failure' ? results.failed : results.unknown;
    const result = await perform();
    // A signal without a listener ends a process.
    const isFatal =
      (fault === 'interruption' && !interruptProcedures()) ||
      (fault === 'hang-up' && !process.emit('SIGHUP'));
    if (isFatal) this.injected = 'kill';
    if (this.injected === 'kill') throw new Killed();
    await this.events[fault]?.();
    return fault === 'lost reply' ? results.unknown : result;
  }

  wrapCommands(runCommand: CommandRunner, describe: (command: HostCommand) => Step): CommandRunner {
    const failed = { status: 1, output: '', errors: 'Input/output error' };
    const unknown = { status: 255, output: '', errors: 'Connection timed out' };
    return command => this.pass(describe(command), () => runCommand(command), { failed, unknown });
  }

  passWait(label: string, sleep: () => void | Promise<void>): Promise<void> {
    return this.pass<void>({ label, kind: 'wait' }, sleep, { failed: undefined, unknown: undefined });
  }
}

function listFaults({ kind }: Step, events: readonly string[]): readonly string[] {
  if (kind === 'read') return READ_FAULTS;
  return [...(kind === 'change' ? [...READ_FAULTS, 'lost reply'] : []), ...PROCESS_FAULTS, ...events];
}

export interface Sweep {
  /** Without a fault. */
  readonly result: CommandResult | undefined;
  readonly trials: number;
  /** Each with its fault, its step, and the errors of the command. */
  readonly violations: readonly string[];
}

type CreateHosts = (injector: Injector) => SweptHosts | Promise<SweptHosts>;

/** `select` gets `FAULT at STEP`, and the number of that trial. Signals reach the whole process: run one sweep at a time. */
export async function sweepProcedure(
  createHosts: CreateHosts,
  select: (name: string, position: number) => boolean = () => true,
): Promise<Sweep> {
  const recorder = new Injector();
  const { result, steps, violations } = await runTrial(createHosts, recorder, { name: 'no fault' });
  const targets = steps
    .flatMap(([key, step]) =>
      listFaults(step, Object.keys(recorder.events)).map(fault => ({
        isAt: (other: string) => other === key,
        fault,
        name: `${fault} at ${key}`,
      })),
    )
    .filter(({ name }, i) => select(name, i));
  for (const { name, ...target } of targets) {
    const requiredStatus = target.fault === 'hang-up' ? result?.status : undefined;
    violations.push(
      ...(await runTrial(createHosts, new Injector(target), { name, requiredStatus })).violations,
    );
  }
  return { result, trials: targets.length + 1, violations };
}

async function runTrial(
  createHosts: CreateHosts,
  injector: Injector,
  { name, requiredStatus }: { readonly name: string; readonly requiredStatus?: number | undefined },
): Promise<{ result: CommandResult | undefined; steps: [string, Step][]; violations: string[] }> {
  const hosts = await createHosts(injector);
  injector.events = hosts.events;
  const ending = await hosts.run().catch(error => {
    if (!(error instanceof Killed)) throw new Error(name, { cause: error });
    return undefined;
  });
  const result = injector.injected === 'kill' ? undefined : ending;
  const steps = [...injector.steps];
  const after = await hosts.inspect(result);
  const repeats = hosts.isRepeatable && result?.status === 0 && injector.injected === undefined;
  const repeated = repeats ? await hosts.inspect(await hosts.run()) : undefined;
  const violations = judgeTrial({ result, after, requiredStatus, repeated });
  return { result, steps, violations: violations.map(text => `${text} (${name})\n${result?.errors ?? ''}`) };
}
