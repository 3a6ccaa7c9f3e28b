/**
 * Passes each event of the fencer to the part of the controller that handles it.
 *
 * - `fencing-ended`: every node gets this for each fencing. `fence-outcome` answers a request of this DC, and ends its action.
 * - `device-answers`: a silent fence device is back, so a failed fencing need not wait for the end of its pause.
 */

import { unreachable } from '../../base/assert.ts';
import type { Announcement, DeviceAnswer, FenceOutcome } from '../daemon-messages.ts';
import { handleFencingEvent, handleFencingOutcome } from './dc/fencing.ts';
import { handleDeviceAnswer } from './dc/fencing-retries.ts';
import { sendAlerts, type Turn } from './turn.ts';

type FencerEvent = Extract<Announcement, { readonly kind: 'fencing-ended' }> | FenceOutcome | DeviceAnswer;

export function handleFencerEvent(turn: Turn, event: FencerEvent): void {
  switch (event.kind) {
    case 'fencing-ended':
      sendAlerts(turn, { kind: 'fencing', fencing: event });
      handleFencingEvent(turn, event);
      return;
    case 'fence-outcome':
      handleFencingOutcome(turn, event);
      return;
    case 'device-answers':
      handleDeviceAnswer(turn, event.target);
      return;
    default:
      unreachable(event);
  }
}
