/** Symbols of states. Their shapes differ, so that no state depends on its colour. */
import type { ReactNode } from 'react';
import type { NodeState } from '../../core/health/overview.ts';
import type { Problem } from '../../core/health/problems.ts';
import type { CellState, RowState } from '../../core/health/rows.ts';

/** The states of a cell on whose node the resource is not active. */
export type EmptyCell = 'possible' | 'unready' | 'impossible';

export type SymbolName = CellState | RowState | EmptyCell | 'changed';

const SHAPES: Readonly<Record<SymbolName, ReactNode>> = {
  running: <circle cx="8" cy="8" r="5" />,
  promoted: <path d="M8 1.5 14.5 8 8 14.5 1.5 8Z" />,
  unpromoted: <path className="outline" d="M8 2.5 13.5 8 8 13.5 2.5 8Z" />,
  busy: (
    <g className="turning">
      <circle className="outline" cx="8" cy="8" r="5" />
      <path d="M8 3a5 5 0 0 1 0 10Z" />
    </g>
  ),
  off: <path d="M4 3h3v10H4zM9 3h3v10H9z" />,
  attention: <path d="M8 2 15 14H1Z" />,
  unknown: <circle className="outline dashed" cx="8" cy="8" r="5" />,
  failed: (
    <>
      <rect x="2" y="2" width="12" height="12" rx="2" />
      <path className="cross" d="m5.5 5.5 5 5m0-5-5 5" />
    </>
  ),
  changed: <path d="M7 2h2v5h5v2H9v5H7V9H2V7h5z" />,
  possible: <circle cx="8" cy="8" r="2" />,
  unready: <path className="outline" d="M8 3.5 13 12.5H3Z" />,
  impossible: <path className="outline" d="m4.5 4.5 7 7m0-7-7 7" />,
};

/** The text next to a symbol says the same, so that screen readers skip the symbol. */
export const StateSymbol = ({ name }: { readonly name: SymbolName }): ReactNode => (
  <svg className={`symbol ${name}`} viewBox="0 0 16 16" aria-hidden="true">
    {SHAPES[name]}
  </svg>
);

export const NODE_SYMBOLS: Readonly<Record<NodeState, SymbolName>> = {
  online: 'running',
  pending: 'busy',
  leaving: 'busy',
  standby: 'off',
  maintenance: 'off',
  offline: 'off',
  lost: 'failed',
};

export const PROBLEM_SYMBOLS: Readonly<Record<Problem['severity'], SymbolName>> = {
  failed: 'failed',
  attention: 'attention',
  note: 'off',
};

/** The texts of the symbols in cells. */
export const CELL_TEXTS: Readonly<Record<CellState | EmptyCell, string>> = {
  running: 'runs here',
  promoted: 'promoted',
  unpromoted: 'unpromoted',
  busy: 'changes now',
  unknown: 'state unknown',
  failed: 'failed here',
  possible: 'could run here',
  unready: 'not ready here',
  impossible: 'may not run here',
};
