/** `npm run sim -- --sweep` */
import { hashEffects } from '../base/effect-hash.ts';
import { formatCounts } from './allowances.ts';
import { listFaults } from './faults.ts';
import { OPERATIONS } from './operations.ts';
import { drawPairs, type Finding, listOperations, type NamedOperation, sweepSingleFaults } from './sweep.ts';
import { type Injection, runTrial } from './trial.ts';

type Print = (line: string) => void;

/** Returns whether no trial has a violation. */
export function runSweep(options: ReadonlyMap<string, string>, print: Print): boolean {
  const [list = '', injections, pairs] = ['--sweep', '--inject', '--pairs'].map(name => options.get(name));
  const all = listOperations({ selfHeal: options.has('--self-heal') });
  const allNames = all.map(({ name }) => name);
  const groups = Map.groupBy(allNames, (name): string => (name in OPERATIONS ? 'ordinary' : 'healing'));
  const names = groups.set('all', allNames).get(list) ?? list.split(',').map(name => choose(name, allNames));
  const operations = names.flatMap(name => all.filter(operation => operation.name === name));
  if (injections !== undefined) return operations.every(operation => showTrial(operation, injections, print));

  const runTrials = options.has('--hash') ? reportWithHash : report;
  if (pairs === undefined)
    return operations
      .map(operation => runTrials(operation.name, sweepSingleFaults(operation), print))
      .every(Boolean);
  const seed = parseNumber('--seed', options.get('--seed') ?? '1');
  return runTrials('pairs', drawPairs(operations, { seed, count: parseNumber('--pairs', pairs) }), print);
}

function choose<Word extends string>(word: string, choices: readonly Word[]): Word {
  const choice = choices.find(candidate => candidate === word);
  if (choice === undefined) throw new Error(`'${word}' is none of: ${choices.join(', ')}`);
  return choice;
}

function parseNumber(option: string, text: string): number {
  if (!/^\d+$/.test(text)) throw new Error(`${option}: '${text}' is no number`);
  return Number(text);
}

function showTrial(operation: NamedOperation, text: string, print: Print): boolean {
  const injections = text
    .split(',')
    .filter(Boolean)
    .map((word): Injection => {
      const [step = '', fault = ''] = word.split('=');
      return [parseNumber('--inject', step), choose(fault, listFaults(operation))];
    });
  const { violation, missed, allowances } = runTrial(operation, injections, print);
  if (violation === undefined && missed[0] !== undefined)
    throw new Error(`--inject: ${operation.name} has not reached step ${missed[0][0]}`);
  print(`allowed: ${formatCounts(allowances)}`);
  print(violation === undefined ? 'no violation found' : `FAILED ${violation}`);
  return violation === undefined;
}

function report(title: string, findings: Iterable<Finding>, print: Print): boolean {
  let [trials, failures] = [0, 0];
  const allowed: string[] = [];
  for (const { options, violation, allowances } of findings) {
    allowed.push(...allowances);
    trials += 1;
    if (violation === undefined) continue;
    failures += 1;
    print(`FAILED ${options}: ${violation}`);
  }
  print(`${title}: ${failures} of ${trials} trials failed; allowed: ${formatCounts(allowed)}`);
  return failures === 0;
}

function reportWithHash(title: string, findings: Iterable<Finding>, print: Print): boolean {
  const { result, hash } = hashEffects(() => report(title, findings, print));
  print(`${title}: effects ${hash}`);
  return result;
}
