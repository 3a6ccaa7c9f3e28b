/** Routes events of the node to the daemons, and effects of the daemons to other daemons or to the world. */

import { assert, unreachable } from '../../base/assert.ts';
import type { Duration } from '../../base/time.ts';
import { hideNodeAttribute } from '../../cib/access/hide-secrets.ts';
import { isUnrestricted } from '../../cib/access/permissions.ts';
import { createPatchset } from '../../cib/patchset/create.ts';
import type { ClientIdentity, Notification, Topic } from '../../messages/client.ts';
import { attribute, element, withAttribute, type XmlElement } from '../../xml/element.ts';
import type * as attributes from '../attributes/attributes.ts';
import type * as cibManager from '../cib-manager/cib-manager.ts';
import type { ClientId, SupervisorEffect, SupervisorEvent } from '../contract.ts';
import type * as controller from '../controller/controller.ts';
import type { Announcement, EventOf } from '../daemon-messages.ts';
import type * as fencer from '../fencer/fencer.ts';
import type * as recorder from '../recorder/recorder.ts';
import type * as taskRelay from '../task-relay/task-relay.ts';

export type Delivery =
  | { readonly to: 'cib'; readonly event: cibManager.Event }
  | { readonly to: 'attributes'; readonly event: attributes.Event }
  | { readonly to: 'fencer'; readonly event: fencer.Event }
  | { readonly to: 'controller'; readonly event: controller.Event }
  | { readonly to: 'tasks'; readonly event: taskRelay.Event };

type Sender = Delivery['to'] | 'recorder';

export type DaemonEffect =
  cibManager.Effect | attributes.Effect | fencer.Effect | controller.Effect | taskRelay.Effect;

export interface Clients {
  readonly clients: ReadonlyMap<
    ClientId,
    { readonly identity: ClientIdentity; readonly topics: readonly Topic[] }
  >;
}

/**
 * Returns the daemons that handle an event, in the order of their steps. The CIB manager is first, because the others decide by its CIB.
 * All daemons share one timer, so each gets every tick. An event without a daemon is for the supervisor itself, or for the recorder,
 * which observes every event.
 */
export function routeEvent(event: SupervisorEvent, { clients }: Clients): readonly Delivery[] {
  switch (event.kind) {
    case 'started':
      // These daemons continue with data that an earlier `pacemakerd` has saved.
      return [
        { to: 'cib', event },
        { to: 'attributes', event },
        { to: 'controller', event },
      ];
    case 'cib-stored':
    case 'cib-not-stored':
      return [{ to: 'cib', event }];
    case 'device-vote':
    case 'down-links':
    case 'delivery':
    case 'quorum-rules':
    case 'transition-computed':
    case 'shut-down':
      return [{ to: 'controller', event }];
    case 'ring-change':
      return [
        { to: 'cib', event },
        { to: 'controller', event },
      ];
    case 'membership':
      return [
        { to: 'cib', event },
        { to: 'attributes', event },
        { to: 'fencer', event },
        { to: 'controller', event },
        { to: 'tasks', event },
      ];
    case 'tick':
      return [
        { to: 'cib', event },
        { to: 'attributes', event },
        { to: 'fencer', event },
        { to: 'controller', event },
        { to: 'tasks', event },
      ];
    case 'message':
      return routeMessage(event);
    case 'executor-connected':
      // These two daemons have actions in the executor. The task relay waits for the reply `listed`.
      return [
        { to: 'fencer', event },
        { to: 'controller', event },
      ];
    case 'executor-disconnected':
      return [
        { to: 'fencer', event },
        { to: 'controller', event },
        { to: 'tasks', event },
      ];
    case 'executor-reply':
      return routeReply(event);
    case 'client-request':
      return routeRequest(event, clients.get(event.client)?.identity);
    case 'paused':
    case 'input-saved':
    case 'problems-assessed':
    case 'client-connected':
    case 'client-disconnected':
      return [];
    case 'device-placement-computed':
      return [{ to: 'fencer', event }];
    default:
      return unreachable(event);
  }
}

export function routeClockStep(step: Duration): readonly Delivery[] {
  if (step === 0) return [];
  const event = { kind: 'clock-stepped', step } as const;
  return [
    { to: 'fencer', event },
    { to: 'controller', event },
  ];
}

/** The message of a peer is for the daemon that it names. */
function routeMessage({ from, message }: EventOf<'message'>): readonly Delivery[] {
  const kind = 'message';
  switch (message.to) {
    case 'cib':
      return [{ to: 'cib', event: { kind, from, body: message.body } }];
    case 'attributes':
      return [{ to: 'attributes', event: { kind, from, body: message.body } }];
    case 'controller':
      return [{ to: 'controller', event: { kind, from, body: message.body } }];
    case 'fencer':
      return [{ to: 'fencer', event: { kind, from, body: message.body } }];
    case 'tasks':
      return [{ to: 'tasks', event: { kind, from, body: message.body } }];
    case 'recorder':
      // The recorder observes every event at the end of the step.
      return [];
    default:
      return unreachable(message);
  }
}

/** A reply of the executor goes to the daemon that has sent the request. */
function routeReply(event: EventOf<'executor-reply'>): readonly Delivery[] {
  const { reply } = event;
  switch (reply.kind) {
    case 'listed':
      // Each client of the executor needs its state after a new connection.
      return [
        { to: 'fencer', event },
        { to: 'controller', event },
        { to: 'tasks', event },
      ];
    case 'task-ended':
      return [{ to: 'tasks', event }];
    case 'result':
      return [{ to: reply.result.action.asker, event }];
    // These replies name no asker, because only the controller acts on them: see `controller/executor-replies.ts`.
    case 'nothing-to-cancel':
    case 'forgotten':
    case 'pong':
    case 'alert-ended':
    case 'check':
    case 'connection':
    case 'certificates':
      return [{ to: 'controller', event }];
    // `channels.ts` handles the first of these replies, and the recorder the others.
    case 'channel':
    case 'near-miss':
    case 'job':
      return [];
    case 'metadata':
      return [{ to: reply.asker, event }];
    default:
      return unreachable(reply);
  }
}

/** The daemon gets the identity with the request, because it checks the permissions itself. */
function routeRequest(
  { client, request, body }: EventOf<'client-request'>,
  identity: ClientIdentity | undefined,
): readonly Delivery[] {
  assert(identity !== undefined, `request of client ${client}, which never connected`);
  const kind = 'client-request';
  switch (body.kind) {
    case 'cib':
      return [{ to: 'cib', event: { kind, client, request, identity, body } }];
    case 'attribute':
      return [{ to: 'attributes', event: { kind, client, request, identity, body } }];
    case 'controller':
      return [{ to: 'controller', event: { kind, client, request, identity, body } }];
    case 'fencer':
      return [{ to: 'fencer', event: { kind, client, request, identity, body } }];
    case 'log':
    case 'reload':
    case 'run-job':
    case 'check':
    case 'inspect':
    case 'list-ports':
    case 'connect':
      return [{ to: 'tasks', event: { kind, client, request, identity, body } }];
    // The recorder answers the first of these requests, and the supervisor the second.
    case 'events':
    case 'subscribe':
      return [];
    default:
      return unreachable(body);
  }
}

interface RoutedEffect {
  readonly deliveries: readonly Delivery[];
  readonly worldEffects: readonly SupervisorEffect[];
}

const deliverToDaemons = (...deliveries: readonly Delivery[]): RoutedEffect => ({
  deliveries,
  worldEffects: [],
});
const passToWorld = (...effects: readonly SupervisorEffect[]): RoutedEffect => ({
  deliveries: [],
  worldEffects: effects,
});

/** Turns the effect of a daemon into events for other daemons, or into effects for the world. */
export function routeEffect(
  effect: DaemonEffect | recorder.Effect,
  from: Sender,
  { clients }: Clients,
): RoutedEffect {
  switch (effect.kind) {
    case 'send-to-cib':
      return deliverToDaemons({ to: 'cib', event: effect.body });
    case 'send-to-attributes':
      return deliverToDaemons({ to: 'attributes', event: effect.body });
    case 'send-to-fencer':
      return deliverToDaemons({ to: 'fencer', event: effect.body });
    case 'send-to-controller':
      return deliverToDaemons({ to: 'controller', event: effect.body });
    case 'send-to-recorder':
      // The recorder reads all effects at the end of the step.
      return deliverToDaemons();
    case 'send-write-result':
      return deliverToDaemons({ to: effect.to, event: effect.body });
    case 'announce':
      // A change of the CIB also concerns the clients that have subscribed to it.
      return {
        deliveries: routeAnnouncement(effect.body, from),
        worldEffects: publishCibChange(effect.body, clients),
      };
    case 'publish':
      return passToWorld(...publish(effect, clients));
    case 'reply':
      // The client can have disconnected since its request.
      return clients.has(effect.client) ? passToWorld(effect) : passToWorld();
    default:
      return passToWorld(effect);
  }
}

/** ACLs can hide parts of the CIB from the client, which has to query it after this notification. */
const NO_CHANGES = element('diff');

function hideInNotification({ topic, body }: Notification): XmlElement {
  if (topic === 'cib') return NO_CHANGES;
  const value = topic === 'attributes' ? attribute(body, 'value') : undefined;
  if (value === undefined) return body;
  return withAttribute(body, 'value', hideNodeAttribute(attribute(body, 'name') ?? '', value));
}

function publish({ topic, body }: Notification, clients: Clients['clients']): readonly SupervisorEffect[] {
  return [...clients]
    .filter(([, { topics }]) => topics.includes(topic))
    .map(([client, { identity }]) => {
      const shown = isUnrestricted(identity.user) ? body : hideInNotification({ topic, body });
      return { kind: 'notify', client, notification: { topic, body: shown } };
    });
}

/** Most nodes have no subscriber, and then the patchset is not computed. */
function publishCibChange(change: Announcement, clients: Clients['clients']): readonly SupervisorEffect[] {
  if (change.kind !== 'cib-changed' || change.before === undefined) return [];
  if (![...clients.values()].some(({ topics }) => topics.includes('cib'))) return [];
  const body = createPatchset(change.before, change.after);
  return body === undefined ? [] : publish({ topic: 'cib', body }, clients);
}

/** An announcement goes to these four daemons, except its sender. The task relay needs none, and the recorder reads all effects. */
function routeAnnouncement(event: Announcement, from: Sender): readonly Delivery[] {
  const all: readonly Delivery[] = [
    { to: 'cib', event },
    { to: 'attributes', event },
    { to: 'fencer', event },
    { to: 'controller', event },
  ];
  return all.filter(({ to }) => to !== from);
}
