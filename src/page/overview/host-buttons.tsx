/** The buttons for work on a host. Their dialogs are loaded at the first click. */

import type { ReactNode } from 'react';
import { Button } from '../parts/controls.tsx';
import { dialogStore } from '../parts/dialog.tsx';
import { CheckDialog, HostCommandsDialog, ReloadDialog } from '../parts/lazy.tsx';
import { Permitted } from '../parts/permitted.tsx';

const DialogButton = ({
  dialog,
  children,
}: {
  readonly dialog: ReactNode;
  readonly children: ReactNode;
}): ReactNode => (
  <Permitted to="operate">
    <Button onClick={() => dialogStore.set(dialog)}>{children}</Button>
  </Permitted>
);

/** Without a node, it checks all: a difference of files needs the results of both hosts. */
export const CheckButton = ({ node }: { readonly node?: string }): ReactNode => (
  <DialogButton dialog={<CheckDialog node={node} />}>Check again</DialogButton>
);

export const ReloadButton = ({ resource }: { readonly resource: string }): ReactNode => (
  <DialogButton dialog={<ReloadDialog resource={resource} />}>Reload…</DialogButton>
);

/** Without a node, the dialog has the commands for the whole cluster. */
export const HostCommandsButton = ({
  node,
  children,
}: {
  readonly node?: string;
  readonly children: string;
}): ReactNode => <DialogButton dialog={<HostCommandsDialog node={node} />}>{children}</DialogButton>;
