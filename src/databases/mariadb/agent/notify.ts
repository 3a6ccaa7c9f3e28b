/** Prepares and follows the actions of the other nodes. The agent's script passes on only the notifications that concern this one. */
import { uptime } from 'node:os';
import { attempt, listPlannedNodes } from '../../../agents/action.ts';
import { OCF } from '../../../core/model/operation-status.ts';
import { waitUntil } from '../../../system/wait-until.ts';
import { isDiskFull } from '../data-folder.ts';
import { logIn } from './accounts.ts';
import { findPrimary, readCluster } from './cluster.ts';
import { type Context, isPromoted, type Result } from './context.ts';
import { drain } from './link.ts';
import { isStartedByAgent } from './server-process.ts';
import { tend } from './tend.ts';

/** An announced stop that has not happened by then was cancelled. */
const LEAVING_SECONDS = 60;
const INVITATION_PATIENCE_MS = 5000;

/** The primary invites its successor in its own notification, which runs at the same time. */
async function awaitInvitation(context: Context): Promise<void> {
  await waitUntil(async () => {
    const primary = findPrimary(await readCluster(context));
    return primary === undefined || primary.invited === context.node;
  }, INVITATION_PATIENCE_MS);

  // The account changes only when the relay log is applied.
  await waitUntil(async () => {
    const reading = await readCluster(context);
    if (reading.record?.standby === context.node || findPrimary(reading)?.invited !== context.node)
      return true;
    return (await tend(context)) !== undefined;
  }, INVITATION_PATIENCE_MS);
}

async function notifyPrimary(context: Context, event: string): Promise<void> {
  const [successor] = listPlannedNodes(context, 'promote');
  const stopping = listPlannedNodes(context, 'stop');

  // A primary that has failed must not get its score back.
  if (isDiskFull(context.instance)) return;
  if (event === 'pre-demote' && successor !== undefined) await tend(context, { successor });

  if (event.endsWith('stop') && !stopping.includes(context.node)) {
    context.run.update({
      leaving: event === 'pre-stop' ? { nodes: stopping, until: uptime() + LEAVING_SECONDS } : undefined,
    });
    await tend(context);
  }
}

export async function notify(context: Context): Result {
  const { instance, run, readMeta } = context;
  const event = `${readMeta('notify_type')}-${readMeta('notify_operation')}`;

  // A failover waits for each notification, and must not wait for a server that hangs.
  const answers = isStartedByAgent(context) && run.state?.isOpen && run.state.silentSince === undefined;
  if (!answers) return OCF.ok;

  if (isPromoted(context)) await notifyPrimary(context, event);
  else if (event === 'pre-demote') await attempt(() => awaitInvitation(context));
  else if (event.startsWith('post')) await tend(context);
  else if (event === 'pre-promote')
    await attempt(async () => {
      // The end of a link to a lost host takes a second. Now all replicas spend it at once.
      using client = await logIn(instance);
      await drain(context, client, 0);
    });
  return OCF.ok;
}
