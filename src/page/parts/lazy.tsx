/** Components with large libraries or texts, which are loaded at their first use. */
import { type FunctionComponent, lazy, Suspense } from 'react';
import { Pending } from './controls.tsx';

const Missing = () => <Pending error="This part of the page could not be loaded. Reload the page." />;

export function loadLater<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
): FunctionComponent<Props> {
  const Loaded = lazy<FunctionComponent<Props>>(async () => ({ default: await load().catch(() => Missing) }));
  return props => (
    <Suspense fallback={<Pending />}>
      <Loaded {...props} />
    </Suspense>
  );
}

export const Graph = loadLater(async () => (await import('./graph.tsx')).Graph);
export const Editor = loadLater(async () => (await import('../configuration/editor.tsx')).Editor);
export const Service = loadLater(async () => (await import('../overview/service.tsx')).Service);

const loadHostDialogs = () => import('../overview/host-dialogs.tsx');
export const CheckDialog = loadLater(async () => (await loadHostDialogs()).CheckDialog);
export const HostCommandsDialog = loadLater(async () => (await loadHostDialogs()).HostCommandsDialog);
export const ReloadDialog = loadLater(async () => (await loadHostDialogs()).ReloadDialog);
