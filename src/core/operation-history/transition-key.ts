import { parseDigitRange } from '../base/integer.ts';

/** The action that a result belongs to. Its text is `ACTION:TRANSITION:EXPECTED-EXIT-STATUS:RUN`. */
export interface TransitionKey {
  /** Number of the action in the transition graph. */
  readonly action: number;
  readonly transition: number;
  readonly expectedExitStatus: number;
  /** Random id that the DC chose at the start of its term. */
  readonly run: string;
}

/** `run` of an operation that no DC ordered. */
export const NO_DC = 'xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx';
/** `transition` of a result that was recorded from outside the cluster, such as by `crm_resource --fail`. */
export const OUTSIDE_TRANSITION = -1;
/** `transition` of an operation that a node started by itself. Its failures count like those of any other. */
export const LOCAL_TRANSITION = 0;

export const formatTransitionKey = ({ action, transition, expectedExitStatus, run }: TransitionKey): string =>
  `${action}:${transition}:${expectedExitStatus}:${run}`;

export function parseTransitionKey(text: string): TransitionKey | undefined {
  const first = text.indexOf(':');
  const second = text.indexOf(':', first + 1);
  const third = text.indexOf(':', second + 1);
  if (first === -1 || second === -1 || third === -1 || third === text.length - 1) return undefined;
  const action = parseNumber(text, 0, first);
  const transition = parseNumber(text, first + 1, second);
  const expectedExitStatus = parseNumber(text, second + 1, third);
  if (action === undefined || transition === undefined || expectedExitStatus === undefined) return undefined;
  return { action, transition, expectedExitStatus, run: text.slice(third + 1) };
}

/** The third number of a transition key. Creates no objects, because the scheduler reads it from every record. */
export function parseExpectedExitStatus(key: string): number | undefined {
  const first = key.indexOf(':');
  const second = key.indexOf(':', first + 1);
  const third = key.indexOf(':', second + 1);
  return first === -1 || second === -1 || third === -1 ? undefined : parseNumber(key, second + 1, third);
}

function parseNumber(text: string, from: number, to: number): number | undefined {
  if (text[from] !== '-') return parseDigitRange(text, from, to);
  const digits = parseDigitRange(text, from + 1, to);
  return digits === undefined ? undefined : -digits;
}

/** A result with its transition key. Its text is `EXECUTION-STATUS:EXIT-STATUS;TRANSITION-KEY`. */
interface TransitionMagic {
  readonly executionStatus: number;
  readonly exitStatus: number;
  readonly key: TransitionKey;
}

export function parseTransitionMagic(text: string): TransitionMagic | undefined {
  const colon = text.indexOf(':');
  const semicolon = text.indexOf(';');
  const executionStatus = parseNumber(text, 0, colon);
  const exitStatus = parseNumber(text, colon + 1, semicolon);
  const key = parseTransitionKey(text.slice(semicolon + 1));
  if (executionStatus === undefined || exitStatus === undefined || key === undefined) return undefined;
  return { executionStatus, exitStatus, key };
}

/** `key` is the text of a transition key. */
export const formatTransitionMagic = (executionStatus: number, exitStatus: number, key: string): string =>
  `${executionStatus}:${exitStatus};${key}`;
