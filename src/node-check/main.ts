/** The program `inspect-host`, which the executor starts. It reads the candidates of an inspection as JSON, and prints the harms. */

import { json } from 'node:stream/consumers';
import { isExpectedFailure } from '../core/base/failure.ts';
import type { Candidate } from '../core/messages/inspection.ts';
import { runCommand } from '../system/ssh/run-command.ts';
import { inspectHost } from './harms.ts';

async function main(): Promise<void> {
  const candidates = (await json(process.stdin)) as readonly Candidate[];
  const result = await inspectHost({ io: { runCommand } }, { name: 'this host' }, candidates);

  if (isExpectedFailure(result)) {
    console.error(result.message);
    process.exitCode = 1;
  } else console.log(JSON.stringify(result));
}

void main();
