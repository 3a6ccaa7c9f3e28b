/**
 * The daemons of `pacemakerd` as one machine. The supervisor routes events and effects and makes no decisions:
 *
 * 1. An event goes to the daemons that handle it, in the fixed order cib, attributes, fencer, controller, task relay.
 * 2. Messages between the daemons are delivered within the same step, in their order.
 * 3. All other effects are returned in their order.
 * 4. Replies to clients that have disconnected are dropped.
 * 5. After a step of the host's clock, `clock-stepped` is delivered before the next event.
 * 6. Tools on remote nodes are clients, too: see `channels.ts`.
 * 7. The recorder observes each step at its end. Its effects come first, so that a decision is sent before its orders.
 * 8. A request that `readers.ts` refuses reaches no daemon.
 * 9. A shutdown waits for a host that the fencer has to switch on: see `delayed-stop.ts`.
 * 10. After the recorder has changed the states of the jobs, a step follows at once, in which the controller gets them.
 */

import { assert, unreachable } from '../../base/assert.ts';
import { earliest, type Instant, milliseconds } from '../../base/time.ts';
import type { ClientIdentity, Topic } from '../../messages/client.ts';
import * as attributes from '../attributes/attributes.ts';
import * as cibManager from '../cib-manager/cib-manager.ts';
import type { ClientId, SupervisorEffect, SupervisorEnv, SupervisorEvent } from '../contract.ts';
import * as controller from '../controller/controller.ts';
import * as fencer from '../fencer/fencer.ts';
import { hostNow } from '../host-clock.ts';
import * as recorder from '../recorder/recorder.ts';
import * as taskRelay from '../task-relay/task-relay.ts';
import { type Channels, NO_CHANNELS, stepWithChannels } from './channels.ts';
import { type DelayedStop, stepWithDelayedStop } from './delayed-stop.ts';
import { refuseReader } from './readers.ts';
import { type DaemonEffect, type Delivery, routeClockStep, routeEffect, routeEvent } from './route.ts';

export type Event = SupervisorEvent;
export type Effect = SupervisorEffect;
export type Env = SupervisorEnv;

interface Client {
  readonly identity: ClientIdentity;
  readonly topics: readonly Topic[];
}

export interface State {
  readonly cib: cibManager.State;
  readonly attributes: attributes.State;
  readonly fencer: fencer.State;
  readonly controller: controller.State;
  readonly recorder: recorder.State;
  readonly tasks: taskRelay.State;
  readonly clients: ReadonlyMap<ClientId, Client>;
  readonly channels: Channels;
  readonly delayedStop?: DelayedStop | undefined;
  /** `HostProperties.clockOffset` at the last step. */
  readonly clockOffset: number;
  /** Those of the recorder that the controller has got. */
  readonly deliveredJobs: recorder.State['jobs'];
}

export const initial: State = {
  cib: cibManager.initial,
  attributes: attributes.initial,
  fencer: fencer.initial,
  controller: controller.initial,
  recorder: recorder.initial,
  tasks: taskRelay.initial,
  clients: new Map(),
  channels: NO_CHANNELS,
  clockOffset: 0,
  deliveredJobs: undefined,
};

/** More deliveries in one step mean that two daemons answer each other endlessly. */
const MAX_DELIVERIES = 100_000;

export const step = (state: State, event: Event, env: Env): readonly [State, readonly Effect[]] =>
  stepWithDelayedStop(
    (current, input) => stepWithChannels(stepDaemons, current, input, env),
    state,
    event,
    env,
  );

/** Delivers one event to the daemons, and then their messages to each other until none is left. */
function stepDaemons(state: State, event: Event, env: Env): readonly [State, readonly Effect[]] {
  const denial = findDenial(state, event, env);
  if (denial !== undefined) return [state, [denial]];

  const [withClients, replies] = updateClients(state, event);

  // Rule 5: a daemon must update its times of rules before it handles the event.
  const clockOffset = env.host.clockOffset ?? 0;
  const clockStep = milliseconds(clockOffset - state.clockOffset);
  // The condition only saves a copy of the state.
  let currentState = clockStep === 0 ? withClients : { ...withClients, clockOffset };
  const queue: Delivery[] = [...routeClockStep(clockStep), ...routeEvent(event, withClients)];

  // Rule 10.
  const { jobs } = state.recorder;
  if (jobs !== undefined && jobs !== state.deliveredJobs) {
    currentState = { ...currentState, deliveredJobs: jobs };
    queue.push({ to: 'controller', event: { kind: 'job-states', states: jobs.states } });
  }

  // Rules 2 and 3. The queue grows while it is read.
  const worldEffects: Effect[] = [...replies];
  const daemonEffects: DaemonEffect[] = [];
  for (let i = 0; i < queue.length; i += 1) {
    assert(i < MAX_DELIVERIES, 'two daemons answer each other endlessly');
    const delivery = queue[i] as Delivery;
    const [next, effects] = deliver(currentState, delivery, env);
    currentState = next;
    for (const effect of effects) {
      daemonEffects.push(effect);
      const routed = routeEffect(effect, delivery.to, currentState);
      queue.push(...routed.deliveries);
      worldEffects.push(...routed.worldEffects);
    }
  }

  // Rule 7. The recorder also gets the messages between the daemons, and the user of a request.
  const identity = event.kind === 'client-request' ? state.clients.get(event.client)?.identity : undefined;
  const observation = {
    input: event,
    effects: daemonEffects,
    identity,
    dc: currentState.controller.dc,
    transition: currentState.controller.dcState?.activeTransition,
    clockStep,
  };
  const [recordedState, recorderEffects] = stepRecorder(currentState, observation, env);
  // The condition only saves a copy of the effects.
  return [recordedState, recorderEffects.length === 0 ? worldEffects : [...recorderEffects, ...worldEffects]];
}

/** Rule 8. */
function findDenial(state: State, event: Event, env: Env): Effect | undefined {
  if (event.kind !== 'client-request') return undefined;
  const { client, request, body } = event;
  const identity = state.clients.get(client)?.identity;
  const reply = identity && refuseReader(state.cib.cib, identity, body, hostNow(env));
  return reply && { kind: 'reply', client, request, reply };
}

/** An error in the recorder costs events, and never the work of the other daemons. */
function stepRecorder(state: State, event: recorder.Event, env: Env): readonly [State, readonly Effect[]] {
  try {
    const [next, effects] = recorder.step(state.recorder, event, env);
    const worldEffects = effects.flatMap(effect => routeEffect(effect, 'recorder', state).worldEffects);
    return [next === state.recorder ? state : { ...state, recorder: next }, worldEffects];
  } catch (error) {
    const description = String((error instanceof Error && error.stack) || error).replace(/\n\s*/g, ' ');
    const text = `${recorder.FAILURE_TEXT}: ${description}`;
    return [
      { ...state, recorder: recorder.dropPendingWork(state.recorder) },
      [{ kind: 'log', level: 'err', text }],
    ];
  }
}

/** Time of the next `tick`. */
export const deadline = (state: State): Instant | undefined =>
  earliest(
    cibManager.deadline(state.cib),
    attributes.deadline(state.attributes),
    fencer.deadline(state.fencer),
    controller.deadline(state.controller),
    recorder.deadline(state.recorder),
    taskRelay.deadline(state.tasks),
    state.delayedStop?.until,
    state.recorder.jobs === state.deliveredJobs ? undefined : state.recorder.jobs?.changedAt,
  );

/** Keeps the identity and the subscriptions of each client. The supervisor answers `subscribe` itself, because it sends the notifications. */
function updateClients(state: State, event: Event): readonly [State, readonly Effect[]] {
  switch (event.kind) {
    case 'client-connected':
      return [setClient(state, event.client, { identity: event.identity, topics: [] }), []];
    case 'client-disconnected': {
      const clients = new Map(state.clients);
      clients.delete(event.client);
      return [{ ...state, clients }, []];
    }
    case 'client-request': {
      const client = state.clients.get(event.client);
      assert(client !== undefined, `request of client ${event.client}, which never connected`);
      if (event.body.kind !== 'subscribe') return [state, []];

      const { client: id, request } = event;
      return [
        setClient(state, id, { ...client, topics: event.body.topics }),
        [{ kind: 'reply', client: id, request, reply: { ok: true } }],
      ];
    }
    default:
      return [state, []];
  }
}

const setClient = (state: State, id: ClientId, client: Client): State => ({
  ...state,
  clients: new Map(state.clients).set(id, client),
});

/** Runs one step of one daemon. Most steps leave its state unchanged, and then the whole state is not copied. */
function deliver(state: State, delivery: Delivery, env: Env): readonly [State, readonly DaemonEffect[]] {
  switch (delivery.to) {
    case 'cib': {
      const [cib, effects] = cibManager.step(state.cib, delivery.event, env);
      return [cib === state.cib ? state : { ...state, cib }, effects];
    }
    case 'attributes': {
      const [next, effects] = attributes.step(state.attributes, delivery.event, env);
      return [next === state.attributes ? state : { ...state, attributes: next }, effects];
    }
    case 'fencer': {
      const [next, effects] = fencer.step(state.fencer, delivery.event, env);
      return [next === state.fencer ? state : { ...state, fencer: next }, effects];
    }
    case 'controller': {
      const [next, effects] = controller.step(state.controller, delivery.event, env);
      return [next === state.controller ? state : { ...state, controller: next }, effects];
    }
    case 'tasks': {
      // The relay reads the permissions, agents and holders from the CIB, and sends only to peers. It gets both from the controller, so it
      // keeps no copies that each change would have to update.
      const { cib, view } = state.controller;
      const [next, effects] = taskRelay.step(state.tasks, delivery.event, { ...env, cib, peers: view.peers });
      return [next === state.tasks ? state : { ...state, tasks: next }, effects];
    }
    default:
      return unreachable(delivery);
  }
}
