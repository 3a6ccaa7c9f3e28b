/** The program behind the agent `ocf:pacemaker:MariaDB`. `send-copy` and `receive-copy` are no actions of OCF: they read their jobs from stdin. */
import { json } from 'node:stream/consumers';
import { performCommand, reportResult, toProblem } from '../agents/action.ts';
import { OCF } from '../core/model/operation-status.ts';
import { MARIADB_AGENT } from '../databases/mariadb/agent/agent.ts';
import type { DonorJob, ReceiverJob } from '../databases/mariadb/agent/copy-jobs.ts';

async function runCommand(name: string): Promise<number> {
  if (name === 'send-copy') {
    const { sendCopy } = await import('../databases/mariadb/new-copy/send.ts');
    await sendCopy((await json(process.stdin)) as DonorJob);
    return OCF.ok;
  }

  if (name === 'receive-copy') {
    const { receiveCopy } = await import('../databases/mariadb/new-copy/receive.ts');
    await receiveCopy((await json(process.stdin)) as ReceiverJob);
    return OCF.ok;
  }

  return performCommand(MARIADB_AGENT, name, process.env);
}

void runCommand(process.argv[2] ?? '')
  .catch(toProblem)
  .then(result => process.exit(reportResult(result)));
