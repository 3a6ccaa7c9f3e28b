/** The part of the set-ups of Redis, Galera and MariaDB that runs on each host. It reads its job from stdin, and prints the result as JSON. */
import { readFileSync } from 'node:fs';
import { describeError } from '../core/base/failure.ts';
import { performGaleraJob } from '../databases/galera/steps.ts';
import type { Job } from '../databases/job.ts';
import { performMariaDbJob } from '../databases/mariadb/set-up/steps.ts';
import { performRedisJob } from '../databases/redis/steps.ts';

const PERFORMERS = { redis: performRedisJob, galera: performGaleraJob, mariadb: performMariaDbJob };

async function main(): Promise<void> {
  const job: Job = JSON.parse(readFileSync(0, 'utf8'));
  const facts = await PERFORMERS[job.program](job);
  process.stdout.write(JSON.stringify(facts ?? {}));
}

main().catch((error: unknown) => {
  process.stderr.write(`${describeError(error)}\n`);
  process.exitCode = 1;
});
