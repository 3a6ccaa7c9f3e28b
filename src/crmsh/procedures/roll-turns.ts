/**
 * Carries out a roll. Its progress is written before each step, and each step can be repeated, so any node can continue it.
 * Each write checks that this process is still the runner.
 */

import {
  type ProcedureClient,
  type ProcedureResult,
  queryDowntimes,
  runProcedure,
  writeWithRetries,
} from '../../client/procedure.ts';
import { INTERRUPTED, Waiter } from '../../client/procedure-runner.ts';
import { type ScheduleInput, schedule } from '../../core/scheduler/schedule.ts';
import type { ClusterStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { createWrite } from '../../planning/change.ts';
import { formatNames } from '../../planning/names.ts';
import { listShortages } from '../../planning/procedures/census.ts';
import { describeActivity, findTrouble, listFailureKeys } from '../../planning/procedures/outlook.ts';
import { listMissingAttributes, readmitNode, releaseHolds } from '../../planning/procedures/roll.ts';
import {
  type Progress,
  type Runner,
  readProgress,
  writeProgress,
} from '../../planning/procedures/roll-progress.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import type { Session } from '../shell/session.ts';
import { ROLL_UNIT, type RollHosts } from './roll-hosts.ts';
import { queryVotes } from './votes.ts';

interface RollOptions {
  readonly command: string | undefined;
  readonly reboots: boolean;
  readonly mayStop: readonly string[];
  readonly timeoutMs: number;
}

export interface RollContext {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly hosts: RollHosts;
  readonly options: RollOptions;
}

/** `left`: this host is about to reboot. */
export type RollResult = ProcedureResult | { readonly outcome: 'left'; readonly lines: readonly string[] };

/** Ends the roll from any depth. */
class RollEnd extends Error {
  readonly result: RollResult;

  constructor(result: RollResult) {
    super(result.outcome);
    this.result = result;
  }
}

function fail(...lines: readonly string[]): RollEnd {
  return new RollEnd({ outcome: 'failed', lines });
}

export function formatRunner(runner: Runner | undefined): string {
  return runner ? `${runner.node}:${runner.pid}:${runner.start}` : '';
}

function indentReports(client: ProcedureClient): ProcedureClient {
  return { ...client, report: text => client.report(`  ${text}`) };
}

/** `undefined` deletes an optional field. */
type Changes = { readonly [Key in keyof Progress]?: Progress[Key] | undefined };

const HANDOVER_MS = 60_000;
const ATTRIBUTE_WAIT_MS = 60_000;
const HOST_POLL_MS = 2000;

export class Roll {
  readonly #context: RollContext;
  readonly #runner: Runner;
  #progress: Progress;
  /** The runner that the CIB must have for the next write. */
  #expected: string | undefined;
  #knownFailures: readonly string[] = [];

  /** `saved` is the progress in the CIB; absent for a new roll. */
  constructor(
    context: RollContext,
    progress: Progress & { readonly runner: Runner },
    saved: Progress | undefined,
  ) {
    this.#context = context;
    this.#runner = progress.runner;
    this.#progress = progress;
    this.#expected = saved && formatRunner(saved.runner);
  }

  async run(): Promise<RollResult> {
    const { client } = this.#context;
    try {
      this.#knownFailures = listFailureKeys(readClusterStatus(await client.readInput()));
      await this.#save({ trouble: undefined });
      for (const node of this.#progress.nodes.slice(this.#progress.position)) await this.#takeTurn(node);
      await this.#save({}, ({ cib }) => releaseHolds(cib));
      await this.#waitForHealth();
      await this.#write(({ cib }) => writeProgress(cib, undefined));
      const lines = [`The roll has ended: ${this.#progress.nodes.join(', ')}`];
      return { outcome: 'done', lines, downtimes: await queryDowntimes(client, this.#progress.firstEvent) };
    } catch (error) {
      if (!(error instanceof RollEnd)) throw error;
      return error.result.outcome === 'left' ? error.result : this.#stop(error.result);
    }
  }

  async #stop({ outcome, lines }: ProcedureResult): Promise<ProcedureResult> {
    const { nodes, position, step } = this.#progress;
    const place = position < nodes.length ? `at the ${step} of ${nodes[position]}` : 'after the last node';
    try {
      await this.#save({ runner: undefined, trouble: lines.join('; ') }, ({ cib }) => releaseHolds(cib));
    } catch (error) {
      if (!(error instanceof RollEnd)) throw error;
      return { outcome, lines };
    }
    const advice = `the roll has stopped ${place}. The same command continues it; "crm cluster roll --abort" gives it up`;
    return { outcome: outcome === 'refused' ? 'failed' : outcome, lines: [...lines, advice] };
  }

  async #takeTurn(node: string): Promise<void> {
    const { client, hosts, options } = this.#context;
    const { position, nodes, boot, standbyNodes } = this.#progress;
    client.report(`${node} (${position + 1} of ${nodes.length})`);
    // Since the roll stopped, an administrator may have ended the standby, and a replica may have failed.
    const isInStandby = readClusterStatus(await client.readInput()).nodeByName.get(node)?.standby;
    const isRebooting = boot !== undefined && (isInStandby || (await hosts.readBoot(node)) !== boot);
    if (this.#progress.step === 'drain' && !isInStandby) await this.#waitForHealth();
    if (this.#progress.step !== 'join' && !isRebooting) await this.#drain(node);
    if (this.#progress.step === 'drain') await this.#save({ step: 'command' });
    if (this.#progress.step === 'command') {
      if (options.command !== undefined) await this.#runCommand(node, options.command);
      await this.#save({ step: 'reboot' });
    }
    if (this.#progress.step === 'reboot') {
      if (options.reboots || boot !== undefined) {
        await this.#reboot(node);
        await this.#waitForBoot(node);
      }
      await this.#save({ step: 'join', boot: undefined });
    }
    await this.#join(node);
    if (!standbyNodes.includes(node)) {
      client.report(`  end the standby of ${node}`);
      await this.#save({}, input => readmitNode(input, node));
      await this.#waitForAttributes(node);
    }
    await this.#waitForHealth();
    await this.#save({ position: position + 1, step: 'drain' });
  }

  async #drain(node: string): Promise<void> {
    const { session, client, options } = this.#context;
    const { nodes, position } = this.#progress;
    await this.#waitUntil(status => this.#requireOthers(status, node));
    const request = {
      kind: 'drain',
      node,
      mayStop: options.mayStop,
      keepsQuorum: (await queryVotes(session))(node),
      finishedNodes: nodes.slice(0, position),
    } as const;
    const result = await runProcedure(indentReports(client), request, options);
    if (result.outcome !== 'done') throw new RollEnd(result);
  }

  #requireOthers(status: ClusterStatus, node: string): undefined {
    const absent = this.#progress.nodes.find(name => name !== node && !status.nodeByName.get(name)?.online);
    if (absent !== undefined) throw fail(`${absent} is offline`);
  }

  async #runCommand(node: string, command: string): Promise<void> {
    const { client, hosts, options } = this.#context;
    client.report(`  run: ${command}`);
    const { status, output, errors } = await hosts.runCommand(node, command, options.timeoutMs / 1000);
    for (const line of `${output}${errors}`.split('\n').filter(Boolean)) client.report(`    | ${line}`);
    if (status === 0) return;
    throw client.isInterrupted()
      ? new RollEnd(INTERRUPTED)
      : fail(`the command has failed on ${node} with exit status ${status}`);
  }

  async #reboot(node: string): Promise<void> {
    const { session, client, hosts } = this.#context;
    const isRepeated = this.#progress.boot !== undefined;
    const boot = await hosts.readBoot(node);
    // A host that does not answer is in its reboot.
    if (isRepeated && boot !== this.#progress.boot) return;
    // The command may have taken long, and the cluster may not be able to spare the host any more.
    await this.#waitUntil(status => this.#requireOthers(status, node));
    if ((await queryVotes(session))(node) === false)
      throw fail(`without ${node}, the other nodes would have no quorum`);
    if (!boot) throw fail(`${node} does not answer over ssh`);
    await this.#save({ boot });
    if (hosts.isLocal(node)) await this.#handOver(node);
    client.report(`  reboot ${node}`);
    const result = await hosts.run(node, 'systemctl --no-block reboot');
    // The reboot can close the connection before the command has ended.
    if (result.status !== 0 && result.status !== 255 && !isRepeated)
      throw fail(`cannot reboot ${node}: ${describeFailure(result)}`);
    if (hosts.isLocal(node))
      throw new RollEnd({
        outcome: 'left',
        lines: ['No other host can continue the roll: repeat the command after the reboot.'],
      });
  }

  /** Ends this process's part if another host takes the roll over. A finished host need not hand it over again. */
  async #handOver(node: string): Promise<void> {
    const { client, hosts, options } = this.#context;
    const { nodes, position } = this.#progress;
    const words = [
      `--from=${formatRunner(this.#runner)}`,
      `--timeout=${options.timeoutMs}ms`,
      '--reboot',
      ...options.mayStop.map(id => `--may-stop=${id}`),
      ...(options.command === undefined ? [] : ['--', options.command]),
    ];
    const others = hosts.all.map(({ name }) => name).filter(name => !nodes.includes(name));
    for (const successor of [
      ...nodes.slice(0, position),
      ...others,
      ...nodes.slice(position + 1).reverse(),
    ]) {
      if ((await hosts.startRunner(successor, words)).status !== 0) continue;
      for (
        const end = client.elapsedMs() + HANDOVER_MS;
        client.elapsedMs() < end;
        await client.sleep(HOST_POLL_MS / 4)
      ) {
        if (formatRunner(readProgress((await client.readInput()).cib)?.runner) === this.#expected) continue;
        const lines = [
          `${successor} continues the roll, and reboots ${node} now. Its output: journalctl -u ${ROLL_UNIT}`,
          'On any node, "crm cluster roll --wait" follows the roll and returns its exit status.',
        ];
        throw new RollEnd({ outcome: 'left', lines });
      }
      await hosts.run(successor, `systemctl stop ${ROLL_UNIT}`);
    }
  }

  async #waitForBoot(node: string): Promise<void> {
    const { client, hosts } = this.#context;
    await this.#waitUntil(async () => {
      const boot = await hosts.readBoot(node);
      if (boot && boot !== this.#progress.boot) return undefined;
      await client.sleep(HOST_POLL_MS);
      return `the boot of ${node}`;
    });
  }

  /** The administrator may have disabled the start at boot, and the command may have stopped the cluster. */
  async #join(node: string): Promise<void> {
    const { hosts, options } = this.#context;
    const result = await hosts.run(node, 'systemctl start corosync pacemaker', options.timeoutMs / 1000);
    if (result.status !== 0) throw fail(`cannot start the cluster on ${node}: ${describeFailure(result)}`);
    await this.#waitUntil(status =>
      status.nodeByName.get(node)?.online ? undefined : `the join of ${node}`,
    );
  }

  /** An attribute that an administrator had set until the reboot never returns, so this wait ends by itself. */
  async #waitForAttributes(node: string): Promise<void> {
    const { client } = this.#context;
    let end: number | undefined;
    await this.#waitUntil(status => {
      end ??= client.elapsedMs() + ATTRIBUTE_WAIT_MS;
      const [name] = listMissingAttributes(status, node);
      return name === undefined || client.elapsedMs() > end ? undefined : `the attribute ${name} of ${node}`;
    });
  }

  #waitForHealth(): Promise<void> {
    return this.#waitUntil(status => formatNames(listShortages(status, this.#progress.census)) || undefined);
  }

  /** Waits until the cluster is idle and `findMissing` returns nothing. Throws at the first trouble. */
  async #waitUntil(
    findMissing: (status: ClusterStatus) => string | undefined | Promise<string | undefined>,
  ): Promise<void> {
    const { client, options } = this.#context;
    const waiter = new Waiter(indentReports(client), options.timeoutMs);
    while (!client.isInterrupted()) {
      const present = schedule(await client.readInput());
      const trouble = findTrouble(present.status, this.#knownFailures);
      if (trouble !== undefined) throw fail(trouble);
      const activity = describeActivity(present) ?? (await findMissing(present.status));
      if (activity === undefined) return;
      const end = await waiter.wait(activity);
      if (end !== undefined) throw new RollEnd(end);
    }
    throw new RollEnd(INTERRUPTED);
  }

  async #save(changes: Changes, change = ({ cib }: ScheduleInput) => cib): Promise<void> {
    const progress = { ...this.#progress, ...changes } as Progress;
    await this.#write(input => writeProgress(change(input), progress));
    this.#progress = progress;
    this.#expected = formatRunner(progress.runner);
  }

  async #write(change: (input: ScheduleInput) => XmlElement): Promise<void> {
    const refusal = await writeWithRetries(this.#context.client, input => {
      const saved = readProgress(input.cib);
      const runner = saved && formatRunner(saved.runner);
      // After a lost reply, the CIB can have this process already.
      if (runner !== this.#expected && runner !== formatRunner(this.#runner))
        throw fail('another process has taken the roll over, or has given it up');
      return createWrite(input.cib, change(input));
    });
    if (refusal !== undefined) throw fail(`the cluster refused the change: ${refusal}`);
  }
}
