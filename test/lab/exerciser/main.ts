/** `npm run exercise`: random faults on real daemons, on hosts of their own. */
import process from 'node:process';
import { parseArgs } from 'node:util';
import { Random } from '../../../src/core/base/random.ts';
import { findObstacle } from '../hosts.ts';
import { Exerciser, FAULT_NAMES, PASSING_FAULT_NAMES, REMOTE_FAULT_NAMES } from './exerciser.ts';

const HELP = `Causes random faults in a cluster on lab hosts, and checks after each that all services run, none of them twice.

Usage: npm run exercise -- OPTION...

  --hosts N       number of hosts (default: 3)
  --remotes N     number of further hosts, which are remote nodes (default: 0)
  --steps N       number of faults (default: 20)
  --seed N        chooses the faults (default: 1)
  --self-heal     set self-heal, and add faults that end by themselves
  --faults A,B    only these faults: ${FAULT_NAMES.join(', ')};
                  with remote nodes also: ${REMOTE_FAULT_NAMES.join(', ')};
                  with --self-heal also: ${PASSING_FAULT_NAMES.join(', ')}
`;

const { values } = parseArgs({
  options: {
    hosts: { type: 'string', default: '3' },
    remotes: { type: 'string', default: '0' },
    steps: { type: 'string', default: '20' },
    seed: { type: 'string', default: '1' },
    faults: { type: 'string' },
    'self-heal': { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function exercise(): Promise<void> {
  const remotes = Number(values.remotes);
  const selfHeal = values['self-heal'];
  const possibleFaults = [
    ...FAULT_NAMES,
    ...(remotes > 0 ? REMOTE_FAULT_NAMES : []),
    ...(selfHeal ? PASSING_FAULT_NAMES : []),
  ];
  const faults = values.faults?.split(',') ?? possibleFaults;
  const unknown = faults.find(name => !possibleFaults.includes(name));
  if (unknown !== undefined) throw new Error(`unknown fault ${unknown}. See --help`);
  const obstacle = findObstacle();
  if (obstacle !== undefined) throw new Error(obstacle);
  const random = new Random(Number(values.seed));
  const exerciser = await Exerciser.start(Number(values.hosts), { remotes, selfHeal });
  // The hosts would outlive this process.
  const interruption = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interruption.abort());
  try {
    for (let step = 1; step <= Number(values.steps) && !interruption.signal.aborted; step += 1) {
      print(`${step} ${await exerciser.step(faults, random.fork())}`);
    }
  } catch (error) {
    print(exerciser.allHosts.saveLogs());
    throw error;
  } finally {
    await exerciser.stop();
  }
}

if (values.help) print(HELP);
else {
  try {
    await exercise();
  } catch (error) {
    print(`FAILED ${error instanceof Error ? error.message : error}`);
    process.exitCode = 1;
  }
}
