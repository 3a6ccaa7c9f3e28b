/** `npm run sim`: runs simulations and prints their results. */
import { availableParallelism } from 'node:os';
import process from 'node:process';
import { describeError } from '../core/base/failure.ts';
import { hashEffects } from './base/effect-hash.ts';
import { BUGS } from './bugs.ts';
import { runInParallel } from './parallel.ts';
import { type Outcome, type RunOptions, run } from './run.ts';
import { runSweep } from './sweep/command.ts';
import { HEALING_OPERATIONS } from './sweep/healing-operations.ts';
import { OPERATIONS } from './sweep/operations.ts';
import { formatVerdicts } from './world/verdicts.ts';

const HELP = `Simulates clusters with random faults and checks that services and data stay safe.

Usage: npm run sim -- OPTION...

  --sweep NAMES   repeat these operations with each fault at each step; or "ordinary", "healing" or "all"
  --pairs N       with --sweep: draw N pairs of faults instead, from --seed
  --inject STEP=FAULT,...  with --sweep: run one trial, and print its steps

  --seed N        simulate one cluster and print its settings
  --seeds A..B    simulate the seeds A to B; stop at the first failure
  --hours H       simulate new seeds for H hours; stop at the first failure
  --keep-going    with --seeds or --hours: print each failure, and continue
  --verbose       with --seed: print the history

  --nodes K       number of nodes (default: chosen by the seed)
  --remotes       add remote nodes, guest nodes and a bundle with a resource, and their faults
  --executor-options  set early-monitor, monitor-retries and stop-escalation for all resources
  --self-heal     set self-heal, add faults that end by themselves, and make no cleanup; also with --sweep
  --hash          with --seeds or --sweep: print the hash of all effects of each seed or operation
  --jobs J        number of parallel simulations (default: number of CPU cores)
  --bug NAME      add a deliberate bug to the daemons
  --bugs          for each deliberate bug, print the first seed that detects it

Ordinary operations:
  ${Object.keys(OPERATIONS).join('\n  ')}

Operations of the healing, with --self-heal:
  ${Object.keys(HEALING_OPERATIONS).join('\n  ')}

Deliberate bugs:
${BUGS.map(({ name, description }) => `  ${name.padEnd(30)}${description}`).join('\n')}
`;

function parseOptions(words: readonly string[]): Map<string, string> {
  const options = new Map<string, string>();
  for (let i = 0; i < words.length; i += 1) {
    const [name = '', inline] = (words[i] ?? '').split(/=(.*)/);
    if (
      [
        '--verbose',
        '--help',
        '--bugs',
        '--keep-going',
        '--hash',
        '--remotes',
        '--executor-options',
        '--self-heal',
      ].includes(name)
    )
      options.set(name, '');
    else if (
      [
        '--seed',
        '--seeds',
        '--hours',
        '--nodes',
        '--bug',
        '--jobs',
        '--sweep',
        '--pairs',
        '--inject',
      ].includes(name)
    ) {
      const value = inline ?? words[++i];
      if (value === undefined) throw new Error(`${name} requires a value`);
      options.set(name, value);
    } else throw new Error(`unknown option ${name}. See --help`);
  }
  return options;
}

function parseRange(text: string): { readonly first: number; readonly last: number } {
  const match = /^(\d+)\.\.(\d+)$/.exec(text);
  if (match === null) throw new Error(`invalid range '${text}'. Example: --seeds 1..1000`);
  return { first: Number(match[1]), last: Number(match[2]) };
}

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};

function printOutcome({ seed, digest, lines, duration, verdicts, violation }: Outcome): void {
  for (const line of formatVerdicts(verdicts)) print(line);
  print(`seed ${seed}: ${lines} lines, ${Math.round(duration / 1000)} s of virtual time, history ${digest}`);
  if (violation === undefined) print('no violation found');
  else print(`FAILED ${violation.checker}: ${violation.text}`);
}

/** Prints the seed that detects each bug. Returns false if a bug is not detected. */
function testBugs(): boolean {
  let areAllDetected = true;
  for (const bug of BUGS) {
    let outcome: Outcome | undefined;
    let seed = 1;
    for (; outcome?.violation === undefined && seed <= MAX_BUG_SEEDS; seed += 1) outcome = run({ seed, bug });
    const violation = outcome?.violation;
    areAllDetected &&= violation !== undefined;
    print(
      violation === undefined
        ? `${bug.name}: NOT DETECTED by ${MAX_BUG_SEEDS} seeds`
        : `${bug.name}: detected by seed ${seed - 1} (${violation.checker}: ${violation.text.split('\n')[0]?.slice(0, 110)})`,
    );
  }
  return areAllDetected;
}
const MAX_BUG_SEEDS = 500;

/** Runs the seeds one after the other, so that the outputs of two commits can be compared line by line. */
function printHashes(seeds: string, overrides: Omit<RunOptions, 'seed'>): boolean {
  const { first, last } = parseRange(seeds);
  let haveAllPassed = true;
  for (let seed = first; seed <= last; seed += 1) {
    const { result, hash } = hashEffects(() => run({ seed, ...overrides }));
    const failure = result.violation === undefined ? '' : `, FAILED ${result.violation.checker}`;
    print(`seed ${seed}: effects ${hash}${failure}`);
    haveAllPassed &&= result.violation === undefined;
  }
  return haveAllPassed;
}

async function main(): Promise<boolean> {
  const options = parseOptions(process.argv.slice(2));
  if (options.has('--help')) {
    print(HELP);
    return true;
  }
  if (options.has('--sweep')) return runSweep(options, print);
  if (options.has('--bugs')) return testBugs();
  const bugName = options.get('--bug');
  const bug = BUGS.find(({ name }) => name === bugName);
  if (bugName !== undefined && bug === undefined) throw new Error(`unknown bug ${bugName}. See --help`);
  const nodes = options.get('--nodes');
  const overrides = {
    ...(nodes === undefined ? {} : { nodes: Number(nodes) }),
    ...(bug === undefined ? {} : { bug }),
    hasRemotes: options.has('--remotes'),
    hasExecutorOptions: options.has('--executor-options'),
    hasSelfHeal: options.has('--self-heal'),
  };
  const seed = options.get('--seed');
  if (seed !== undefined) {
    const verbose = options.has('--verbose');
    const lines: string[] = [];
    // Printed in blocks, because a history has thousands of lines.
    const printBuffered = (line: string) => {
      if (verbose || !/^\d/.test(line)) lines.push(line);
      if (lines.length > 1000) print(lines.splice(0).join('\n'));
    };
    const outcome = run({ seed: Number(seed), ...overrides, print: printBuffered });
    if (lines.length > 0) print(lines.join('\n'));
    printOutcome(outcome);
    return outcome.violation === undefined;
  }
  const hours = options.get('--hours');
  const seeds = options.get('--seeds');
  if (hours === undefined && seeds === undefined) throw new Error('no seeds selected. See --help');
  if (seeds !== undefined && options.has('--hash')) return printHashes(seeds, overrides);
  const newSeed = (Date.now() >>> 4) & 0x3fff_ffff;
  const { first, last } =
    seeds === undefined ? { first: newSeed, last: Number.MAX_SAFE_INTEGER } : parseRange(seeds);
  const jobs = Number(options.get('--jobs') ?? availableParallelism());
  return runInParallel({
    first,
    last,
    jobs,
    keepsGoing: options.has('--keep-going'),
    ...(hours === undefined ? {} : { deadline: Date.now() + Number(hours) * 3_600_000 }),
    ...overrides,
    print,
  });
}

try {
  process.exitCode = (await main()) ? 0 : 1;
} catch (error) {
  process.stderr.write(`${describeError(error)}\n`);
  process.exitCode = 2;
}
