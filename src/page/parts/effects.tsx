import type { FunctionComponent, ReactNode } from 'react';
import type { Overview } from '../../core/health/overview.ts';
import { formatUnscored } from '../../core/rehearsal/agent-attributes.ts';
import type { Effect } from '../../core/rehearsal/effects.ts';
import type { NodeLoss } from '../../core/rehearsal/node-loss.ts';
import type { AnswerReason } from '../../core/report/explanation/answer.ts';
import { describeFencingReason } from '../../core/report/simulation/fencing-reasons.ts';
import { formatLastResort } from '../../core/report/status/retries.ts';
import { formatNames } from '../../planning/base/names.ts';
import { live } from '../data/live.ts';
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
          {reason !== '' && <small> – {describeFencingReason(reason)}</small>}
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

const MUST_BE_FENCED = 'must be fenced';

/** The tools call a node "unclean". The page has the word of the grid and of the problem. */
export function formatReason({ kind, node, text }: AnswerReason): string {
  if (kind !== 'node-unclean' && kind !== 'fencing') return text;
  const { state, phrase = '', host } = live.get().overview?.nodes.find(({ name }) => name === node) ?? {};
  // A guest, and a node that a person wants fenced, have other reasons.
  if (kind === 'fencing' && (state !== 'lost' || host !== undefined)) return text;
  return state === 'lost' && phrase !== MUST_BE_FENCED ? `${node} is ${phrase}` : `${node} ${MUST_BE_FENCED}`;
}

interface ReasonsProps {
  readonly reasons: readonly AnswerReason[];
  /** Shows the text of a reason. */
  readonly Text?: FunctionComponent<{ readonly text: string }> | undefined;
}

export const Reasons = ({ reasons, Text }: ReasonsProps): ReactNode => (
  <ul className="reasons">
    {reasons.map(reason => (
      <li key={reason.text}>
        {Text ? <Text text={formatReason(reason)} /> : formatReason(reason)}
        {reason.because?.[0] && <Reasons reasons={reason.because} Text={Text} />}
      </li>
    ))}
  </ul>
);
