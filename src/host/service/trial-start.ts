/**
 * `--trial`: `crm cluster adopt` starts the daemons beside the running cluster manager, to find out whether this host lets them run. They
 * use files and sockets of their own. `pacemakerd` reads from Corosync, but joins no group and does not connect to `sbd`.
 */

import { once } from 'node:events';
import { createServer } from 'node:net';
import type { EffectId } from '../../core/daemons/contract.ts';
import { element } from '../../core/xml/element.ts';
import { hostTime } from '../../system/clock.ts';
import type { NodeConfiguration } from '../node-configuration.ts';
import { SchedulerThread } from '../scheduler/scheduler-thread.ts';
import type { WorkerProgram } from '../scheduler/worker-program.ts';

/** The parts of the start of `pacemakerd` that follow its first connection to Corosync. Rejects if one fails. */
export async function tryRemainingParts({ paths }: NodeConfiguration, program: WorkerProgram): Promise<void> {
  const { cfg, cpg, quorum } = await import('../corosync/libraries.ts');
  for (const load of [cfg, cpg, quorum]) load();
  await once(createServer().listen(paths.clientSocket), 'listening');
  await new Promise((resolve, reject) => {
    const ignore = (): void => undefined;
    const thread = new SchedulerThread({
      program,
      inputFolder: paths.schedulerInputFolder,
      computed: resolve,
      crashed: text => reject(new Error(`the scheduler cannot run: ${text}`)),
      inputSaved: ignore,
      inputNotSaved: ignore,
    });
    const cib = element('cib', {}, [element('configuration'), element('status')]);
    thread.compute({ kind: 'transition', effect: 0 as EffectId, cib, now: hostTime().now, transition: 0 });
  });
}
