import type { ReactNode } from 'react';
import { usePlanner } from '../data/queries.ts';
import { useSelection } from '../data/selection.ts';
import { AddServiceButton } from '../draft/service/button.tsx';
import type { PageProps } from '../parts/controls.tsx';
import { CELL_TEXTS, StateSymbol } from '../parts/symbols.tsx';
import { selectSubject } from './actions.tsx';
import { Attention } from './attention.tsx';
import { RecentEvents } from './events.tsx';
import { HostCommandsButton } from './host-buttons.tsx';
import { Matrix } from './matrix.tsx';
import { Panel } from './panel.tsx';
import { ProcedureButton } from './procedures.tsx';

export function OverviewPage({ overview }: PageProps): ReactNode {
  const selection = useSelection();
  const { answer: places } = usePlanner('places', null);
  const { answer: unreadyPlaces } = usePlanner('unreadyPlaces', null);
  return (
    <div className="with-panel">
      <div className="page">
        <div className="title spread">
          <h2>Overview</h2>
          <span className="actions">
            <HostCommandsButton>Hosts…</HostCommandsButton>
            <ProcedureButton kind="rebalance" services={[]} />
            <AddServiceButton onAdded={selectSubject} />
          </span>
        </div>
        <Attention overview={overview} />
        <Matrix overview={overview} selection={selection} places={places} unreadyPlaces={unreadyPlaces} />
        <p className="legend wide">
          {(['running', 'promoted', 'unpromoted', 'possible', 'unready', 'impossible'] as const).map(name => (
            <span key={name}>
              <StateSymbol name={name} />
              {CELL_TEXTS[name]}
            </span>
          ))}
          <span>Choose any cell to see the reasons.</span>
        </p>
        <RecentEvents />
      </div>
      <Panel overview={overview} selection={selection} />
    </div>
  );
}
