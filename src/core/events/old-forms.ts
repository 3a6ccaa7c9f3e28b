/** Converts the events that earlier releases have stored. Each reader of events calls it, so all other code has one form. */

import { list, oneOf, openRecord, type Shape, TEXT } from '../base/shape.ts';

const WEAKNESS = openRecord({ kind: oneOf('weakness'), text: TEXT, subjects: list(TEXT) });
const DECISIONS = openRecord({
  kind: oneOf('decision'),
  decisions: list(openRecord({ reasons: list(TEXT) })),
});

const hasShape = <T>(value: unknown, shape: Shape<T>): value is T => shape.check(value) === undefined;

/** The caller checks the shape of the result. */
export function convertOldEvent(event: unknown): unknown {
  if (hasShape(event, WEAKNESS))
    return 'weakness' in event ? event : { ...event, weakness: identifyWeakness(event.text, event.subjects) };
  if (hasShape(event, DECISIONS)) return { ...event, decisions: event.decisions.map(markSecondCopy) };
  return event;
}

/** An event of 0.4.0 has no id. Its subjects show the kind, and the sentence of a procedure has the command in quotes. */
function identifyWeakness(text: string, subjects: readonly string[]): string {
  if (subjects.length === 0) return `procedure ${/^"(.*)"/.exec(text)?.[1] ?? text}`;
  return [subjects.length === 1 ? 'vote' : 'replica', ...subjects].join(' ');
}

/** 0.7.0 and earlier have no flag, and 0.8.0 has none for `stop_only` and `stop_unexpected`. All have these words. */
const markSecondCopy = (decision: { readonly reasons: readonly string[] }): object =>
  decision.reasons[0]?.includes(' is active on several nodes: ')
    ? { ...decision, isSecondCopy: true }
    : decision;
