import type { ReactNode } from 'react';
import { showFailure, useLive } from '../data/live.ts';
import { Button } from '../parts/controls.tsx';
import { dialogStore } from '../parts/dialog.tsx';
import { useAbility } from '../parts/permitted.tsx';

interface LogButtonProps {
  /** A primitive, a group, a clone or a bundle. */
  readonly resource: string;
  /** Default: the node of the last failure, or else one where the resource is active. */
  readonly node?: string | undefined;
}

async function openLog({ resource, node }: LogButtonProps): Promise<void> {
  const { LogDialog } = await import('./log-dialog.tsx');
  dialogStore.set(<LogDialog resource={resource} node={node} />);
}

/** Opens the log of a resource. The button is absent for a user without that permission, and in the playground, which has no login. */
export function LogButton({ resource, node }: LogButtonProps): ReactNode {
  const { login } = useLive();
  const isPermitted = useAbility('run-agents');
  if (login === undefined || !isPermitted) return null;

  const label = `Log of ${resource}${node ? ` on ${node}` : ''}`;
  return (
    <Button aria-label={label} onClick={() => showFailure(openLog({ resource, node }))}>
      Log
    </Button>
  );
}
