/** The processor time of the executor's steps for one monitor, by the number of monitors on its host: `node bench/monitor-steps.ts`. */
import { ManyMonitors } from '../test/support/machines/many-monitors.ts';
import { median } from './median.ts';

const RUNS = 5000;

function measureMicroseconds(count: number): number {
  const monitors = new ManyMonitors(Array(count).fill(10_000));
  const start = process.cpuUsage();
  while (monitors.runs < count + RUNS) monitors.runNextMonitors();
  const { user, system } = process.cpuUsage(start);
  return (user + system) / RUNS;
}

const COUNTS = [10, 100, 1000];
// The first round pays for the compiler.
const [, ...rounds] = Array.from({ length: 4 }, () => COUNTS.map(measureMicroseconds));
for (const [i, count] of COUNTS.entries())
  console.log(`${count} monitors: ${median(rounds.map(round => round[i])).toFixed(1)} µs each`);
