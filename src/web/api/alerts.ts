/** Alerts and their recipients. A text numbers the recipients again, so the id of one holds only for a version of the configuration. */

import { z } from 'zod';
import type { Trial } from '../../core/api/inventory.ts';
import { findFailedOutcome, identifyAlert, xpathOfAlertFailure } from '../../core/cib/alert-failures.ts';
import { type Alert, readAlerts } from '../../core/cib/alerts.ts';
import { formatConfigurationVersion } from '../../core/cib/version.ts';
import { hideInText, hideRecipient } from '../../core/model/secrets.ts';
import { formatWithoutRecipient } from '../../planning/edits/recipient-deletion.ts';
import { type Caller, readState, requireWriteAccess } from '../access.ts';
import { reportMissing } from '../errors.ts';
import { commitText, refuseOtherVersion } from './changes.ts';
import { defineRoute } from './route.ts';
import { COMMIT, COMMIT_OPTIONS, NAME, NAMES, TRIAL } from './schemas.ts';

const RECIPIENT = z.strictObject({
  id: z.string(),
  path: z.string(),
  recipient: z.string(),
  recipientId: z.string().describe('Empty for an alert without recipients'),
  version: z.string().describe('Of the configuration. Send it in If-Match together with recipientId'),
  kinds: NAMES,
});

const TEST = z.strictObject({
  id: NAME,
  recipientId: NAME.optional().describe('Default: the first recipient'),
  recipient: z.string().optional().describe('All recipients that the list shows with this text'),
});

export const ALERT_ROUTES = [
  defineRoute({
    method: 'get',
    path: '/alerts',
    summary: 'The enabled alerts, once for each recipient',
    reply: z.array(RECIPIENT),
    handle: caller =>
      listAlerts(caller).map(({ id, path, recipient, recipientId = '', kinds }) => ({
        id,
        path,
        recipient: showRecipient(recipient),
        recipientId,
        version: formatConfigurationVersion(readState(caller).cib),
        kinds: [...kinds],
      })),
  }),
  defineRoute({
    method: 'post',
    path: '/alerts/:id/test',
    summary: 'Run an alert agent on this host with a harmless event',
    parameters: TEST,
    reply: TRIAL,
    handle: async (caller, wanted) => {
      requireWriteAccess(caller, 'alerts');
      refuseOtherVersion(caller);

      const [first, ...others] = selectRecipients(listAlerts(caller), wanted);
      let trial = await testAlert(caller, first ?? reportMissing(`alert ${wanted.id}`));
      for (const alert of others) if (trial.ok) trial = await testAlert(caller, alert);
      return trial;
    },
  }),
  defineRoute({
    method: 'delete',
    path: '/alerts/:id/recipients/:recipientId',
    summary: 'Delete one recipient of an alert. Needs a token, or the version of the list in If-Match',
    parameters: COMMIT_OPTIONS.extend({ id: NAME, recipientId: NAME }),
    reply: COMMIT,
    handle: (caller, { id, recipientId, ...options }) => {
      requireWriteAccess(caller, 'alerts');
      refuseOtherVersion(caller);

      const update =
        formatWithoutRecipient(readState(caller).cib, { id, recipientId }) ??
        reportMissing(`recipient ${recipientId} of the alert ${id}`);
      return commitText(caller, { update }, options);
    },
  }),
];

const listAlerts = (caller: Caller) => readAlerts(readState(caller).cib, caller.cluster.clock());

const showRecipient = (recipient = ''): string => hideRecipient(hideInText(recipient));

function selectRecipients(
  alerts: readonly Alert[],
  { id, recipientId, recipient }: z.infer<typeof TEST>,
): readonly Alert[] {
  const own = alerts.filter(alert => alert.id === id);
  if (recipientId !== undefined) return own.filter(alert => alert.recipientId === recipientId);
  if (!recipient) return own.slice(0, 1);
  return own.filter(alert => [alert.recipient, showRecipient(alert.recipient)].includes(recipient));
}

/** A good test ends the warning about a failed run on this node. */
async function testAlert(caller: Caller, alert: Alert): Promise<Trial> {
  const node = (await caller.cluster.readLocalNode())?.name ?? '';
  const trial = await caller.agents.sendAlert(alert, node);

  const place = { node, key: identifyAlert(alert) };
  if (trial.ok && findFailedOutcome(readState(caller).cib, place) !== undefined)
    await caller.cluster.query({ kind: 'cib', operation: 'delete', xpath: xpathOfAlertFailure(place) });
  return trial;
}
