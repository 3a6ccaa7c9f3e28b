import type { ReactNode } from 'react';
import { Button } from '../../parts/controls.tsx';
import { dialogStore } from '../../parts/dialog.tsx';
import { loadLater } from '../../parts/lazy.tsx';
import { Permitted } from '../../parts/permitted.tsx';
import type { ServiceDialogProps } from './service-dialog.tsx';

const ServiceDialog = loadLater(async () => (await import('./service-dialog.tsx')).ServiceDialog);

export const AddServiceButton = (props: ServiceDialogProps): ReactNode => (
  <Permitted to="configure">
    <Button kind="main" onClick={() => dialogStore.set(<ServiceDialog {...props} />)}>
      Add a service
    </Button>
  </Permitted>
);
