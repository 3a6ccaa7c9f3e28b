/**
 * Proves that services are not interrupted while daemons are restarted. A cloned test resource logs all of its operations
 * in a file, the journal. For the other resources, the history in the CIB must not change.
 */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import type { RunningDemo } from './running-demo.ts';

const RESOURCE = 'journal';
const MONITOR_INTERVAL_MS = 1000;
/** Maximum delay of a monitor. On an overloaded host it grows with the load. */
const getTolerance = (): number => 1000 * Math.max(1, (loadavg()[0] ?? 0) / availableParallelism());

interface Entry {
  readonly time: number;
  readonly node: string;
  readonly action: string;
  readonly interval: number;
}

interface MonitorStatistics {
  /** Longest time between two monitors of an instance, in milliseconds. */
  readonly maxPause: number;
  /** Number of monitors. */
  readonly monitors: number;
}

export class OperationJournal {
  readonly #demo: RunningDemo;
  readonly #file: string;

  private constructor(demo: RunningDemo) {
    this.#demo = demo;
    this.#file = join(demo.folder, 'journal');
  }

  /** Configures the test resource and waits until it is monitored on all nodes. */
  static async start(demo: RunningDemo): Promise<OperationJournal> {
    const journal = new OperationJournal(demo);
    const configuration = join(demo.folder, 'journal.crm');
    writeFileSync(journal.#file, '');
    writeFileSync(
      configuration,
      `primitive ${RESOURCE} ocf:test:Journal params journal=${journal.#file} op monitor interval=${MONITOR_INTERVAL_MS}ms timeout=20s\n` +
        `clone clo-${RESOURCE} ${RESOURCE}\n`,
    );
    await demo.runTool('crm', ['configure', 'load', 'update', configuration]);
    await demo.waitUntil('the journal resource runs on all nodes', () => {
      const monitors = journal.#readEntries().filter(({ interval }) => interval > 0);
      return demo.nodes.every(node => monitors.some(entry => entry.node === node));
    });
    await demo.waitUntil('the cluster is idle', () => demo.isSettled());
    return journal;
  }

  /**
   * Runs `disrupt`, then waits for the next monitor on each node. Asserts that no monitor was missed, and that no resource
   * was started, stopped, promoted or demoted. `restartMs`: how long the executor may be away.
   */
  async expectNoInterruption(disrupt: () => Promise<void>, restartMs = 0): Promise<MonitorStatistics> {
    const initialHistory = await this.#readHistory();
    const startedAt = Date.now();
    await disrupt();
    const endedAt = Date.now();
    await this.#demo.waitUntil('the next monitor has run on all nodes', () => {
      const newEntries = this.#readEntries().filter(({ time }) => time > endedAt);
      return this.#demo.nodes.every(node => newEntries.some(entry => entry.node === node));
    });
    assert.deepEqual(await this.#readHistory(), initialHistory, 'no operation has changed a resource');
    const entries = this.#readEntries().filter(({ time }) => time > startedAt - 2 * MONITOR_INTERVAL_MS);
    const otherActions = entries.filter(entry => entry.interval === 0 && entry.time > startedAt);
    assert.deepEqual(otherActions, [], 'only monitors have run');
    const pauses = this.#demo.nodes.flatMap(node =>
      pausesBetween(entries.filter(entry => entry.node === node)),
    );
    const maxPause = Math.max(...pauses);
    assert.ok(
      maxPause < MONITOR_INTERVAL_MS + restartMs + getTolerance(),
      `${maxPause} ms between two monitors`,
    );
    return { maxPause, monitors: entries.length };
  }

  #readEntries(): readonly Entry[] {
    return readFileSync(this.#file, 'utf8')
      .split('\n')
      .filter(line => line !== '')
      .map(line => {
        const [time, node = '', , action = '', interval] = line.split(' ');
        return { time: Number(time), node, action, interval: Number(interval) };
      });
  }

  /** All operations in the CIB, with call id, result and time of the last change. */
  async #readHistory(): Promise<readonly string[]> {
    const status = await this.#demo.runTool('cibadmin', ['-Q', '-o', 'status']);
    return [...status.matchAll(/<lrm_rsc_op [^>]*>/g)]
      .map(([entry]) =>
        ['on_node', 'operation_key', 'call-id', 'rc-code', 'last-rc-change']
          .map(name => new RegExp(` ${name}="([^"]*)"`).exec(entry)?.[1])
          .join(' '),
      )
      .toSorted();
  }
}

const pausesBetween = (entries: readonly Entry[]): readonly number[] =>
  entries.slice(1).map(({ time }, index) => time - (entries[index]?.time ?? time));
