/**
 * `verify-writes`: tests whether a mounted file system takes writes. Invariants:
 *
 * 1. The test changes nothing. It deletes an extended attribute that the mount point does not have, which the kernel refuses like any
 *    write on a volume that is read-only or shut down. New times of that folder would make `tar` fail, and wake each program that watches it.
 * 2. The test opens no file, so the agent's stop never finds the executor among the users of the mount, which it kills.
 * 3. A mount point has one test at a time. The kernel holds that on a frozen volume, and no action times out because of it.
 * 4. The record of a mount that has passed a test outlasts the executor, and ends with that mount.
 */
import { getSystemErrorName } from 'node:util';
import koffi from 'koffi';
import type { EffectId, ExecutorEffect } from '../../core/daemons/contract.ts';
import { BlockingQueue, waitAtMost } from '../../system/blocking-queue.ts';
import { platform } from '../../system/platform/platform.ts';
import type { AgentEvent } from '../agents/agent-runner.ts';
import { libc } from '../process/libc.ts';
import { readManagedName } from './host-objects.ts';
import { findMountAt, isLocalDisk } from './mount-table.ts';
import type { ServiceRecords } from './service-records.ts';

type Spawn = Extract<ExecutorEffect, { readonly kind: 'spawn' }>;

/** An absent `fault` means that the volume takes writes. */
interface TestResult {
  readonly fault?: string;
}

type Finding = Pick<Extract<AgentEvent, { readonly kind: 'exited' }>, 'writeFault' | 'tookWrites'>;

interface TestedAction {
  readonly agent: Spawn;
  readonly directory: string;
  /** The end of its timeout, on the clock of `performance`. */
  readonly deadline: number;
}

const ABSENT_ATTRIBUTE = 'user.pacemaker-write-test';
const MAX_WAIT_MS = 2000;
const NO_ANSWER = 'no answer';

/**
 * The attribute is missing, as expected. Or the file system has no such attributes, or root may not change that folder, as on NFS. The
 * kernel gives these errors only for a writable mount.
 */
const HEALTHY_ERRORS: readonly string[] = ['ENODATA', 'ENOTSUP', 'EACCES', 'EPERM'];

const queue = new BlockingQueue('', { threads: 6, maxWaiting: 1000 });

const deleteAbsentAttribute = (directory: string): Promise<TestResult> =>
  new Promise((resolve, reject) => {
    libc().removexattr.async(directory, ABSENT_ATTRIBUTE, (error: unknown, status: number) => {
      const number = koffi.errno();
      if (error) return reject(error);

      const name = status === 0 ? undefined : getSystemErrorName(-number);
      resolve(name === undefined || HEALTHY_ERRORS.includes(name) ? {} : { fault: name });
    });
  });

/** Never rejects. */
const testVolume = (directory: string): Promise<TestResult> =>
  queue.run(() => deleteAbsentAttribute(directory)).catch(({ message }: Error) => ({ fault: message }));

export class WriteTests {
  readonly #records: Pick<ServiceRecords, 'get' | 'update'>;
  readonly #findMount: typeof findMountAt;
  readonly #testVolume: typeof testVolume;
  readonly #actions = new Map<EffectId, TestedAction>();
  /** The tests whose result no action has got yet, by mount point. */
  readonly #unanswered = new Map<string, Promise<TestResult>>();

  constructor(
    records: Pick<ServiceRecords, 'get' | 'update'>,
    { test = testVolume, findMount = findMountAt } = {},
  ) {
    this.#records = records;
    this.#testVolume = test;
    this.#findMount = findMount;
  }

  /** Called before each agent. */
  beginAction(agent: Spawn): void {
    const { effect, action, resource, testsWrites } = agent;
    const { directory } = agent.parameters;
    if (directory === undefined || !platform.isLinux) return;

    // The results of the earlier mount, such as a late error, must not fail the next one.
    if (action === 'start' || action === 'stop') {
      this.#unanswered.delete(directory);
      this.#records.update(resource, { writableMounts: [] });
    }

    if (testsWrites === undefined) return;
    this.#actions.set(effect, { agent, directory, deadline: performance.now() + testsWrites.timeoutMs });
  }

  /** Called with each event of an agent. Posts it at once, or after the test for `testsWrites`. */
  passEvent(event: AgentEvent, post: (event: AgentEvent) => void): void {
    const action = this.#actions.get(event.effect);
    if (event.kind !== 'recorded') this.#actions.delete(event.effect);

    if (action === undefined || event.kind !== 'exited' || event.status !== 0) post(event);
    else void this.#test(action).then(finding => post({ ...event, ...finding }));
  }

  /** Never rejects. */
  async #test(action: TestedAction): Promise<Finding> {
    const { agent } = action;
    const mount = await this.#findMount(readManagedName(agent)).catch(() => undefined);
    // A file server can refuse writes for a while, or not answer, and a new mount would cure nothing.
    if (agent.testsWrites?.onlyLocalDisk && (mount === undefined || !isLocalDisk(mount))) return {};

    const result = await this.#awaitResult(action);
    if (result === undefined) return {};

    const key = `${mount?.id} ${mount?.number}`;
    if (result.fault === undefined) {
      this.#records.update(agent.resource, { writableMounts: [key] });
      return {};
    }

    const tookWrites = this.#records.get(agent.resource).writableMounts.includes(key);
    return { writeFault: result.fault, ...(tookWrites && { tookWrites }) };
  }

  /** Returns nothing if a new test has not ended in time. */
  async #awaitResult({ directory, deadline }: TestedAction): Promise<TestResult | undefined> {
    const earlierTest = this.#unanswered.get(directory);
    const test = earlierTest ?? this.#testVolume(directory);
    this.#unanswered.set(directory, test);

    const waitMs = Math.min(MAX_WAIT_MS, Math.max(0, deadline - performance.now()) / 2);
    const result = await waitAtMost(test, waitMs);
    // A busy disk, or the freeze for a snapshot, can delay one test. The next monitor gets its result.
    if (result === undefined) return earlierTest === undefined ? undefined : { fault: NO_ANSWER };

    this.#unanswered.delete(directory);
    return result;
  }
}
