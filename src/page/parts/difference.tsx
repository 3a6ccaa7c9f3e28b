/** The lines of a changed object, with its changed words underlined. */

import { diffArrays } from 'diff';
import type { ReactNode } from 'react';
import { hideForDisplay } from '../../core/model/secrets.ts';
import type { Difference } from '../../planning/base/statements.ts';

/** Hides a password that the user has just entered. The view Text of the draft has it. */
const toLines = (text: string): string[] =>
  text === '' ? [] : hideForDisplay(text, '••••••').trimEnd().split('\n');
const comparator = (left: string, right: string): boolean =>
  left.replace(/ \\$/, '') === right.replace(/ \\$/, '');

interface DifferenceProps extends Difference {
  /** The purpose in words. With it, the lines are shown on request. */
  readonly intent?: string | undefined;
  readonly children?: ReactNode;
}

export function DifferenceView({ intent, children, ...difference }: DifferenceProps): ReactNode {
  if (intent === undefined) return <Lines {...difference}>{children}</Lines>;
  return (
    <div className="intent">
      <span className="actions">{children}</span>
      <details>
        <summary>{intent}</summary>
        <Lines {...difference} />
      </details>
    </div>
  );
}

function Lines({ before, after, children }: DifferenceProps): ReactNode {
  const lines = diffArrays(toLines(before), toLines(after), { comparator })
    .flatMap(({ value, added, removed }) => value.map(text => ({ text, added, removed })))
    .map((line, number) => ({ ...line, number }));
  return (
    <div className="difference">
      <span className="actions">{children}</span>
      {lines.map(({ text, added, removed, number }) => {
        const Line = added ? 'ins' : removed ? 'del' : 'div';
        return <Line key={number}>{markWords(text, added ? before : after)}</Line>;
      })}
    </div>
  );
}

function markWords(line: string, other: string): ReactNode {
  if (other === '') return line;
  const words = new Set(other.split(/[\s=]+/));
  return [...line.matchAll(/([^\s=\\]+)|[\s=\\]+/g)].map(({ 0: text, 1: word, index }) =>
    word === undefined || words.has(word) ? text : <u key={index}>{text}</u>,
  );
}
