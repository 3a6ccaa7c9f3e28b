/** A finding that is refused or asked, as the API, the page and `apply --json` show it. */

import { formatBanId, formatPreferId } from '../../core/model/command-ids.ts';
import type { Step, Verb } from '../base/steps.ts';

export const RISK_KINDS = [
  'harm',
  'protection',
  'agent-note',
  'rejection',
  'operator-state',
  'interruption',
] as const;
export type RiskKind = (typeof RISK_KINDS)[number];

export interface Risk {
  readonly kind: RiskKind;
  /** The resource, node, constraint, ticket or set of options. */
  readonly object: string;
  /** A sentence without its full stop, which names the object. */
  readonly message: string;
  /** The shell, the API and the page refuse the change, unless it is forced. The message then ends with the remedy. */
  readonly isRefused?: true;
}

const RELEASES: readonly Verb[] = [
  'start',
  'promote',
  'demote',
  'manage',
  'clear',
  'move',
  'ban',
  'online',
  'ready',
  'delete',
  'remove',
];

/** The end of a standby is no risk of the command that ends the standby. */
export const isReleasedBy = (steps: readonly Step[], object: string): boolean =>
  steps.some(
    ({ verb, subject }) =>
      RELEASES.includes(verb) &&
      (object === subject ||
        object === formatPreferId(subject) ||
        object.startsWith(formatBanId(subject, ''))),
  );

export const listRefusals = (risks: readonly Risk[]): readonly Risk[] =>
  risks.filter(({ isRefused }) => isRefused);
