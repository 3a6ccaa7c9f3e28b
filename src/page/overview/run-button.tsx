/** Starts a job by hand. */

import type { ReactNode } from 'react';
import { backend } from '../data/live.ts';
import { Command } from '../parts/command.tsx';
import { Button } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { Permitted } from '../parts/permitted.tsx';

function RunDialog({ resource }: { readonly resource: string }): ReactNode {
  const run = async (): Promise<void> => {
    await backend.request(`POST services/${resource}/run`);
    dialogStore.set(null);
  };
  return (
    <Dialog
      title={`Run ${resource}`}
      manual="operating/own-application.md#run-a-job"
      action="Run"
      onSubmit={run}
    >
      <p>
        The job runs once, on the node that has its timer. Its due times stay, and its panel shows the result.
      </p>
      <Command text={`crm service run ${resource}`} />
    </Dialog>
  );
}

export const RunButton = ({ resource }: { readonly resource: string }): ReactNode => (
  <Permitted to="operate">
    <Button onClick={() => dialogStore.set(<RunDialog resource={resource} />)}>Run now…</Button>
  </Permitted>
);
