/** Runs a restart in maintenance mode. `planning/procedures/setup/restart-steps.ts` decides. */

import type { RunContext } from '../../client/procedure-runner.ts';
import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import type { RestartBegin } from '../../planning/procedures/setup/actions.ts';
import {
  decideRestart,
  giveRestartBack,
  isUnfinished,
  type Restart,
} from '../../planning/procedures/setup/restart-steps.ts';
import { REPEAT } from '../../planning/procedures/setup/steps.ts';
import { parseRecord } from '../../planning/procedures/setup/takeover-record.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { withRunContext } from '../cib/client.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import { LOCAL_HOST, runOperation } from '../hosts/operations.ts';
import type { Session } from '../session/session.ts';
import { withConfigurationLock } from './configuration-lock.ts';
import { runSetup, type Setup, surveyHosts } from './run-setup.ts';
import { hasHolds } from './takeover-remotes.ts';

export async function prepareRestart(
  session: Session,
  hosts: readonly ClusterHost[],
  recordFile: string,
): Promise<RestartBegin | Failure> {
  const first = await surveyHosts(session, hosts);
  if (isExpectedFailure(first)) return first;
  const { status } = first;
  // An administrator has ended the maintenance mode since, so a record is out of date.
  if (status !== undefined && !status.options.maintenanceMode && !hasHolds(status.cib))
    return { first, recordFile, record: undefined };
  const file = await runOperation(session, LOCAL_HOST, { kind: 'read-optional-file', path: recordFile });
  const record = file.output === '' ? undefined : parseRecord(file.output);
  if (file.status === 0 && !isExpectedFailure(record)) return { first, recordFile, record };
  return failWith(
    `cannot read ${recordFile}: ${file.status === 0 && isExpectedFailure(record) ? record.message : describeFailure(file)}`,
  );
}

interface Texts extends Pick<Setup, 'formatTitle'> {
  /** The advice for a cluster that stays in maintenance mode. */
  readonly advice: string;
}

/** Prints the errors. */
export async function runRestart(
  session: Session,
  restart: Restart,
  { advice, ...texts }: Texts,
): Promise<boolean> {
  const { change, first } = restart;
  const run = async (context: RunContext): Promise<boolean> => {
    const last = await runSetup(session, context, {
      ...texts,
      command: restart.command,
      first,
      decide: now => decideRestart(now, restart),
      giveBack: (now, taken) => giveRestartBack(now, taken, restart),
      advise: now => (now.status === undefined || isUnfinished(now) ? advice : REPEAT),
    });
    return last !== undefined;
  };

  const changesCorosync = change.kind === 'sbd' && change.timing !== undefined;
  const isDone = await (changesCorosync
    ? withConfigurationLock(session, first.hosts, run)
    : withRunContext(session, run));

  // The shell's connection has ended with pacemakerd.
  await session.close();
  return isDone;
}
