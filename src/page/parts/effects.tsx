import type { ReactNode } from 'react';
import type { Overview } from '../../core/health/overview.ts';
import { formatUnscored } from '../../core/rehearsal/agent-attributes.ts';
import type { Effect } from '../../core/rehearsal/effects.ts';
import type { NodeLoss } from '../../core/rehearsal/node-loss.ts';
import type { AnswerReason } from '../../core/report/explanation/answer.ts';
import { formatLastResort } from '../../core/report/status/retries.ts';
import { formatNames } from '../../planning/names.ts';
import { State } from './controls.tsx';
import { StateSymbol } from './symbols.tsx';

export const Effects = ({ effects }: { readonly effects: readonly Effect[] }): ReactNode => (
  <ul className="lines">
    {effects.length === 0 && (
      <li>
        <StateSymbol name="running" />
        Nothing is started, stopped or moved.
      </li>
    )}
    {effects.map(({ text, reason, isInterruption, isDueAnyway }) => (
      <li key={text}>
        <StateSymbol name={isInterruption ? 'attention' : 'running'} />
        <span>
          {text}
          {reason !== '' && <small> – {reason}</small>}
          {isDueAnyway && <small> – due without this change, too</small>}
        </span>
      </li>
    ))}
  </ul>
);

export const listLosableNodes = ({ nodes }: Overview): readonly string[] =>
  nodes
    .filter(({ kind, state }) => kind !== 'guest' && state !== 'offline' && state !== 'lost')
    .map(({ name }) => name);

export function LossCell({ loss }: { readonly loss: NodeLoss | undefined }): ReactNode {
  if (loss === undefined) return <td aria-busy="true">…</td>;
  const { inactive, obstacles = [], retried = [], unscored = [] } = loss;
  return (
    <td title={inactive.join(', ')}>
      {inactive.length === 0 ? (
        <State name="running">all run</State>
      ) : (
        <State name="failed">{formatNames(inactive)} down</State>
      )}
      {[...obstacles, ...retried.map(formatLastResort), ...unscored.map(formatUnscored)].map(text => (
        <div key={text} className="hint">
          {text}
        </div>
      ))}
    </td>
  );
}

export const Reasons = ({ reasons }: { readonly reasons: readonly AnswerReason[] }): ReactNode => (
  <ul className="reasons">
    {reasons.map(({ text, because = [] }) => (
      <li key={text}>
        {text}
        {because.length > 0 && <Reasons reasons={because} />}
      </li>
    ))}
  </ul>
);
