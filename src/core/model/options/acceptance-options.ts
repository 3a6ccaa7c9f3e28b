/** The meta attributes with which an administrator accepts a finding of the health for one resource. */

import { parseBoolean } from '../boolean.ts';
import type { OptionDefinition } from './definition.ts';

/** By the kind of the finding. Each is about a future or an unproven failure: an outage cannot be accepted. */
const ACCEPTABLE_KINDS = {
  'no-monitor': 'has no monitor',
  'no-failover': 'would stay down after the loss of a node',
  'replica-not-ready': 'has a replica that is not ready to take over',
  'service-check': 'has a finding in the check of a node',
  unreached: 'is an address that the other nodes have not reached after a move',
  'unsafe-setting': 'has an unsafe setting',
} as const;

export type AcceptableKind = keyof typeof ACCEPTABLE_KINDS;

export const isAcceptable = (kind: string): kind is AcceptableKind => Object.hasOwn(ACCEPTABLE_KINDS, kind);

export const ACCEPTANCE_PREFIX = 'accept-';

export const ACCEPTANCE_OPTIONS: readonly OptionDefinition[] = Object.entries(ACCEPTABLE_KINDS).map(
  ([kind, state]) => ({
    name: `${ACCEPTANCE_PREFIX}${kind}`,
    type: 'text',
    summary: `Your reason for accepting that the resource ${state}`,
    help: 'The finding is then a note, and no warning. It has no effect as a default for all resources.',
  }),
);

/** `true` explains nothing to the next administrator, and `false` must not accept. */
export function parseReason(value: string): string | undefined {
  const reason = value.replace(/\s+/g, ' ').trim();
  return reason === '' || parseBoolean(reason) !== undefined ? undefined : reason;
}
