/**
 * Measures the daemons of an idle demo cluster: memory, and processor time in the given number of seconds.
 *
 *   node bench/idle.ts [SECONDS (default 60)]
 */
import { setTimeout as wait } from 'node:timers/promises';
import { RunningDemo } from '../test/end-to-end/running-demo.ts';
import { readMemory, readProcessorMs } from '../test/support/hosts/process-use.ts';

const SECONDS = Number(process.argv[2] ?? 60);

const demo = await RunningDemo.start();
try {
  await demo.waitUntil('the cluster is idle', () => demo.isSettled());
  const processes = demo.nodes.flatMap(node =>
    (['pacemakerd', 'pacemaker-execd'] as const).map(name => {
      const pid = demo.findDaemon(node, name);
      if (pid === undefined) throw new Error(`${name} is not running on ${node}`);
      return { node, name, pid, before: readProcessorMs(pid) };
    }),
  );
  await wait(SECONDS * 1000);
  for (const { node, name, pid, before } of processes) {
    const used = ((readProcessorMs(pid) - before) / (SECONDS * 1000)) * 100;
    const memory = readMemory(pid).toFixed(0);
    process.stdout.write(
      `${node.padEnd(10)} ${name.padEnd(16)} ${memory} MiB  ${used.toFixed(2)} % of a core\n`,
    );
  }
} finally {
  await demo.stop();
  demo.remove();
}
