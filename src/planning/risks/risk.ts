/** The harm that a change can do. */

import { formatBanId, formatPreferId } from '../../core/model/command-ids.ts';
import type { Step, Verb } from '../steps.ts';

export const RISK_KINDS = [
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
];

/** The end of a standby is no risk of the command that ends the standby. */
export const dropIntended = (risks: readonly Risk[], steps: readonly Step[]): readonly Risk[] =>
  risks.filter(
    ({ kind, object }) =>
      kind !== 'operator-state' ||
      !steps.some(
        ({ verb, subject }) =>
          RELEASES.includes(verb) &&
          (object === subject ||
            object === formatPreferId(subject) ||
            object.startsWith(formatBanId(subject, ''))),
      ),
  );

/** A client that was written for 0.3.0 reads only the warnings and the interruptions of a plan. */
export const repeatAsWarnings = (risks: readonly Risk[]): readonly Omit<Risk, 'kind'>[] =>
  risks
    .filter(({ kind }) => kind !== 'interruption')
    .map(({ kind, object, message }) => ({
      object,
      message: kind === 'rejection' ? message.replace(object, 'it').replace('\n', ' ') : message,
    }));
