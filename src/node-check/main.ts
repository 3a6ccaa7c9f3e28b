/**
 * The program `inspect-host`, which the executor starts. It reads the candidates of an inspection as a line of JSON, and prints the harms.
 * If a second line has questions, a second line has the results of their tests.
 */

import { text } from 'node:stream/consumers';
import { isExpectedFailure } from '../core/base/failure.ts';
import { runCommand } from '../system/ssh/run-command.ts';
import { inspectHost } from './harms.ts';

async function main(): Promise<void> {
  const [candidates, questions] = (await text(process.stdin)).split('\n').map(line => JSON.parse(line));
  const report = await inspectHost({ io: { runCommand } }, { name: 'this host' }, { candidates, questions });

  // A slow test must not hold up the answer.
  if (isExpectedFailure(report)) process.stderr.write(`${report.message}\n`, () => process.exit(1));
  else {
    const lines = [report.harms, ...(report.tests ? [report.tests] : [])].map(part => JSON.stringify(part));
    process.stdout.write(lines.join('\n'), () => process.exit(0));
  }
}

void main();
