/** `--abort` of a roll or a deployment: gives up a procedure whose process has ended. */

import { type ProcedureClient, performWrite } from '../../client/procedure.ts';
import { createMarkDeletion } from '../../client/procedure-mark.ts';
import { runSteps } from '../../client/procedure-runner.ts';
import type { ScheduleInput } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import type { Write } from '../../planning/procedures/aftermath.ts';
import { type Decision, type Past, stop } from '../../planning/procedures/decision.ts';
import { type Runner, readIfIntact } from '../../planning/procedures/progress-set.ts';
import { reportResult } from '../cib/client.ts';
import type { Session } from '../session/session.ts';
import type { RollHosts } from './roll-hosts.ts';

interface Context {
  readonly session: Session;
  readonly client: ProcedureClient;
  readonly hosts: RollHosts;
}

/** `last` is the last progress that the CIB has had. It is undefined if there was none, or if it is damaged. */
interface Abort<Progress> {
  /** Names the mark of the procedure. */
  readonly command: string;
  readonly readProgress: (cib: XmlElement) => Progress | undefined;
  readonly describeRunner: (runner: Runner) => string;
  /** The next write that removes the traces of the procedure. */
  readonly decide: (input: ScheduleInput, past: Past<Write>, last: Progress | undefined) => Decision<Write>;
  /** Reports the changes that stay on the hosts. */
  readonly reportRemains: (last: Progress | undefined) => Promise<void> | void;
}

export async function abortProcedure<Progress extends { readonly runner?: Runner | undefined }>(
  { session, client, hosts }: Context,
  { command, readProgress, describeRunner, decide, reportRemains }: Abort<Progress>,
): Promise<boolean> {
  let last: Progress | undefined;

  const result = await runSteps<{ input: ScheduleInput; running: Runner | undefined }, Write>(client, {
    // A colleague may continue the procedure at any time, so its runner is checked before each write.
    observe: async () => {
      const input = await client.readInput();
      const progress = readIfIntact(() => readProgress(input.cib));
      last = progress ?? last;

      const runner = progress?.runner;
      const isRunning = runner !== undefined && (await hosts.mayRun(runner, input));
      return { input, running: isRunning ? runner : undefined };
    },
    decide: ({ input, running }, past) =>
      running === undefined
        ? decide(input, past, last)
        : stop(`${describeRunner(running)}; end that process first`),
    perform: action => performWrite(client, action),
  });

  if (result.outcome === 'done') {
    await client.request(createMarkDeletion(command));
    await reportRemains(last);
  }
  return reportResult(session, result);
}
