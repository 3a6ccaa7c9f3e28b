import { Fragment, type ReactNode } from 'react';
import type { Ability } from '../../core/api/inventory.ts';
import { getStepAbility } from '../../planning/edits/abilities.ts';
import { propose } from '../data/draft.ts';
import { useLive } from '../data/live.ts';
import { MaintenanceDialog } from '../draft/forms/settings.tsx';
import { Button, Link } from '../parts/controls.tsx';
import { dialogStore } from '../parts/dialog.tsx';
import { StepButton, selectSubject } from './actions.tsx';
import { CheckButton } from './host-buttons.tsx';
import { type Action, splitMentions } from './mentions.ts';

/** A text of the cluster, with buttons in the place of its commands. A user who lacks the button sees the command. */
export function Advice({ text }: { readonly text: string }): ReactNode {
  const { abilities } = useLive();
  const isPermitted = (action: Action): boolean => {
    const ability = findAbility(action);
    return ability === undefined || abilities.includes(ability);
  };

  return splitMentions(text).map(({ text: part, action }, i) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: The passages of a text have no other identity.
    <Fragment key={i}>
      {action === undefined || !isPermitted(action) ? (
        part
      ) : (
        <span className="mention">
          {part.startsWith('run ') && 'choose '}
          <ActionButton {...action} />
        </span>
      )}
    </Fragment>
  ));
}

function findAbility(action: Action): Ability | undefined {
  if (action.kind === 'step') return getStepAbility(action.step);
  if (action.kind === 'check') return 'operate';
  return action.kind === 'maintenance' || action.kind === 'update' ? 'configure' : undefined;
}

function ActionButton(action: Action): ReactNode {
  switch (action.kind) {
    case 'step':
      return <StepButton {...action.step} />;
    case 'reasons':
      return <Button onClick={() => selectSubject(action.resource)}>Details</Button>;
    case 'maintenance':
      return (
        <Button
          onClick={() => dialogStore.set(<MaintenanceDialog subject={`resource ${action.resource}`} />)}
        >
          Maintenance…
        </Button>
      );
    case 'check':
      return <CheckButton />;
    case 'fencing-history':
      return <Link to={{ page: 'fencing' }}>the page Fencing</Link>;
    case 'update':
      return (
        <Button onClick={() => propose({ update: action.update })}>
          Set {action.update.split(' ').at(-1)}…
        </Button>
      );
    case 'name':
      return action.words;
  }
}
