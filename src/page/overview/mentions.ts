/**
 * The texts of problems and reasons are written for a terminal, and quote its commands. This finds the commands for which the page has a
 * button. It changes only how a text is shown.
 */

import { parseStep, type Step } from '../../planning/base/steps.ts';

export type Action =
  | { readonly kind: 'step'; readonly step: Step }
  | { readonly kind: 'reasons' | 'maintenance'; readonly resource: string }
  | { readonly kind: 'check' | 'fencing-history' }
  /** A statement in crm syntax, for the draft. */
  | { readonly kind: 'update'; readonly update: string }
  /** The text names a command without its subject, so it gets the place of the button in words. */
  | { readonly kind: 'name'; readonly words: string };

/** A part of a text. `action` can take the place of `text`. */
export interface Passage {
  readonly text: string;
  readonly action?: Action;
}

const toStep = (verb: Step['verb'], subject: string): Action => ({ kind: 'step', step: { verb, subject } });

const FORMS: readonly (readonly [pattern: RegExp, toAction: (subject: string) => Action])[] = [
  [/^crm_resource --why -r (\S+)$/, resource => ({ kind: 'reasons', resource })],
  [/^crm resource maintenance (\S+) (?:on|off)$/, resource => ({ kind: 'maintenance', resource })],
  [/^crm resource move (\S+) NODE$/, subject => toStep('move', subject)],
  [/^crm configure delete (\S+)$/, subject => toStep('delete', subject)],
  [/^crm site ticket activate (\S+)$/, subject => toStep('activate', subject)],
  [/^stonith_admin --confirm[ =](\S+)$/, subject => toStep('confirm', subject)],
  [/^stonith_admin --history (\S+)$/, () => ({ kind: 'fencing-history' })],
  [
    /^crm resource log (\S+) \S+$/,
    resource => ({ kind: 'name', words: `“Log” in the panel of ${resource}` }),
  ],
  [/^crm configure undo$/, () => ({ kind: 'name', words: '“Undo” on the page History' })],
  [/^crm cluster health$/, () => ({ kind: 'check' })],
  [/^crm node online$/, () => ({ kind: 'name', words: '“End standby”' })],
  [/^crm configure monitor$/, () => ({ kind: 'name', words: '“Operations”, under “More” in its panel,' })],
  [/^crm configure ((?:property|rsc_defaults) \S+)$/, update => ({ kind: 'update', update })],
  [
    /^crm resource meta ID set (\S+) true$/,
    name => ({ kind: 'name', words: `${name}=true, under “Edit” in its panel` }),
  ],
];

function findAction(command: string): Action | undefined {
  for (const [pattern, toAction] of FORMS) {
    const match = pattern.exec(command);
    if (match !== null) return toAction(match[1] ?? '');
  }

  // A step has no room for further words, such as a lifetime.
  const step = /^crm (?:resource|node)(?: \S+){2,3}$/.test(command) ? parseStep(command) : undefined;
  return step && { kind: 'step', step };
}

/** The words around a command belong to it: a button is not "run", and "Check again" has its verb. */
const MENTION =
  /((?:run )?(?:"(?:crm|stonith_admin)[^"]*"(?: checks again)?|stonith_admin --confirm=\S*[^\s.]))/;
const COMMAND = /(?:crm|stonith_admin)[^"]*/;

export const splitMentions = (text: string): readonly Passage[] =>
  text.split(MENTION).map((part, i) => {
    const action = i % 2 === 1 ? findAction(COMMAND.exec(part)?.[0] ?? '') : undefined;
    return action === undefined ? { text: part } : { text: part, action };
  });
