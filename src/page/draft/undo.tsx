/** The reverse of a change, and the return of the services that it has moved. */
import type { ReactNode } from 'react';
import type { Difference } from '../../planning/base/statements.ts';
import type { Step } from '../../planning/base/steps.ts';
import type { Change } from '../../planning/change.ts';
import { getDifferenceAbility } from '../../planning/edits/abilities.ts';
import { isRelease, listDepartures } from '../../planning/history/departures.ts';
import { editDraft, propose } from '../data/draft.ts';
import { showFailure, useLive } from '../data/live.ts';
import { useHistory, usePlanner } from '../data/queries.ts';
import { Button, Sheet } from '../parts/controls.tsx';

interface Differences {
  readonly differences: readonly Difference[];
}

/** A text cannot delete a node. A remote node that has got its statement with an attribute loses only that. */
const keepNode = (part: Difference): Difference =>
  part.id.startsWith('node ') && part.before === ''
    ? { ...part, before: part.after.replace(/\s*\\\n.*/s, '\n') }
    : part;

export function UndoButton({ differences }: Differences): ReactNode {
  const { abilities } = useLive();
  return (
    differences.every(part => abilities.includes(getDifferenceAbility(part))) && (
      <Button onClick={() => propose({ undo: differences.map(keepNode) })}>Undo…</Button>
    )
  );
}

/** Offers to bring the services back, if a draft ends a move, a ban or a standby. */
export function Returns({ differences, change }: Differences & { readonly change: Change }): ReactNode {
  const departures = listDepartures(useHistory().answer ?? [], differences.filter(isRelease));
  const { answer: steps = [] } = usePlanner(
    'returns',
    departures.length === 0 ? undefined : { ...change, departures },
  );
  const add = (chosen: readonly Step[]) => () => showFailure(editDraft({ steps: chosen }));
  return (
    steps.length > 0 && (
      <Sheet title="Bring the services back?">
        <ul className="lines offers">
          {steps.map(step => (
            <li key={step.subject}>
              <span>
                {step.role === undefined ? '' : 'The primary of '}
                <strong>{step.subject}</strong> ran on {step.node} before.
              </span>
              <Button onClick={add([step])}>Move it back</Button>
            </li>
          ))}
        </ul>
        <footer>
          Otherwise they stay where they are. A move interrupts the service.
          {steps.length > 1 && <Button onClick={add(steps)}>Move all back</Button>}
        </footer>
      </Sheet>
    )
  );
}
