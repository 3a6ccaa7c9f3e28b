/** Converts the events that earlier releases have stored. Each reader of events calls it, so all other code has one form. */

import { list, oneOf, openRecord, type Shape, TEXT, type TypeOf } from '../base/shape.ts';
import { identifyNotServing } from './weaknesses.ts';

const WEAKNESS = openRecord({ kind: oneOf('weakness'), text: TEXT, subjects: list(TEXT) });
const DECISIONS = openRecord({
  kind: oneOf('decision'),
  decisions: list(openRecord({ reasons: list(TEXT) })),
});

const hasShape = <T>(value: unknown, shape: Shape<T>): value is T => shape.check(value) === undefined;

/** The caller checks the shape of the result. */
export function convertOldEvent(event: unknown): unknown {
  if (hasShape(event, WEAKNESS)) return convertWeakness(event);
  if (hasShape(event, DECISIONS)) return { ...event, decisions: event.decisions.map(markSecondCopy) };
  return event;
}

function convertWeakness(event: TypeOf<typeof WEAKNESS>): object {
  const { text, subjects } = event;
  if (!('weakness' in event)) return { ...event, weakness: identifyWeakness(text, subjects) };

  // Up to 0.9.0, only the sentences name the nodes of a failed check. An end needs no nodes.
  const isFailedCheck = subjects.some(id => event.weakness === identifyNotServing(id));
  if (!isFailedCheck || 'nodes' in event || 'isOver' in event) return event;
  return { ...event, nodes: text.match(/(?<= is not serving on )\S+(?=: )/g) ?? [] };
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
