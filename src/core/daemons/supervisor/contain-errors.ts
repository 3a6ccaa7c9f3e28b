import { seconds } from '../../base/time.ts';
import type { SupervisorEffect, SupervisorEnv, SupervisorEvent } from '../contract.ts';
import * as supervisor from './supervisor.ts';

const MIN_UPTIME = seconds(60);
const RESTART = {
  kind: 'exit',
  outcome: 'restart',
  reason: 'the state may differ from that of the peers',
} as const;

/**
 * Like `step`, but drops a client's request or a peer's message that causes an exception. The state is immutable, so it is
 * still that before the event. Without this, a single input could end `pacemakerd` on all nodes, which apply the same
 * messages. Exceptions after other events end the process, except those of the recorder and of a channel, which `step` catches itself.
 *
 * After a dropped message the daemon's state may differ from that of its peers. CIB managers compare theirs. For the other
 * daemons the process restarts, which touches no service; a young process does not, because the message may come again.
 *
 * A DC drops no message, except one about a task. The error may be in the work of a DC, which would then never get past that message.
 * Its end is counted, and so it gives up the role: see `controller/crash-loop.ts`. A task on a node changes no state of the cluster, so
 * its message never ends the process.
 */
export function stepContainingErrors(
  state: supervisor.State,
  event: SupervisorEvent,
  env: SupervisorEnv,
): readonly [supervisor.State, readonly SupervisorEffect[]] {
  try {
    return supervisor.step(state, event, env);
  } catch (error) {
    if (event.kind !== 'client-request' && event.kind !== 'message') throw error;

    const isAboutCluster = event.kind === 'message' && event.message.to !== 'tasks';
    // Only the DC has a `dcState`, and a DC drops no message about the cluster.
    if (isAboutCluster && state.controller.dcState !== undefined) throw error;

    const description = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const effects = dropEvent(event, description.replace(/\n\s*/g, ' '));

    const uptime = env.now - (state.controller.startedAt ?? env.now);
    const mayDiffer = isAboutCluster && event.message.to !== 'cib';
    return [state, mayDiffer && uptime >= MIN_UPTIME ? [...effects, RESTART] : effects];
  }
}

function dropEvent(
  event: Extract<SupervisorEvent, { readonly kind: 'client-request' | 'message' }>,
  error: string,
): readonly SupervisorEffect[] {
  if (event.kind === 'message') {
    const { to, body } = event.message;
    const text = `dropped the message ${body.kind} of ${event.from} to ${to}, which caused an error in this program: ${error}`;
    return [{ kind: 'log', level: 'crit', text }];
  }
  const { client, request, body } = event;
  const message = 'The request caused an error in pacemakerd; its log has the details';
  const text = `refused a ${body.kind} request, which caused an error in this program: ${error}`;
  return [
    { kind: 'log', level: 'crit', text },
    { kind: 'reply', client, request, reply: { ok: false, refusal: 'failed', message } },
  ];
}
