/** Header, navigation and the selected page. */

import { Clock, Crosshair, FileText, LayoutGrid, type LucideIcon, Pencil } from 'lucide-react';
import { type FunctionComponent, type ReactNode, StrictMode, useEffect, useMemo } from 'react';
import { createRoot } from 'react-dom/client';
import type { Overview } from '../core/health/overview.ts';
import { listCauses } from '../core/health/summary.ts';
import { compareTexts } from '../planning/base/statements.ts';
import { ConfigurationPage } from './configuration/configuration.tsx';
import { draftStore, followCluster } from './data/draft.ts';
import { notice, useConfigurationVersion, useLive } from './data/live.ts';
import { useSelection } from './data/selection.ts';
import { useStore } from './data/store.ts';
import { DraftPage } from './draft/draft.tsx';
import { HistoryPage } from './history/history.tsx';
import { SearchField, useKeys } from './keyboard.tsx';
import { OverviewPage } from './overview/overview.tsx';
import { Button, Link, type PageProps } from './parts/controls.tsx';
import { dialogStore } from './parts/dialog.tsx';
import { useFocusKeeper } from './parts/focus.ts';
import { StateSymbol } from './parts/symbols.tsx';
import { count, Time } from './parts/text.tsx';
import { WhatIfPage } from './what-if.tsx';

export interface PageEntry {
  /** The name of the page in the address. */
  readonly name: string;
  readonly title: string;
  /** Opens the page after `g`. */
  readonly key: string;
  readonly Icon: LucideIcon;
  readonly View: FunctionComponent<PageProps>;
}

const MAIN_PAGES: readonly PageEntry[] = [
  { name: '', title: 'Overview', key: 'o', Icon: LayoutGrid, View: OverviewPage },
  { name: 'draft', title: 'Draft', key: 'd', Icon: Pencil, View: DraftPage },
  { name: 'configuration', title: 'Configuration', key: 'c', Icon: FileText, View: ConfigurationPage },
  { name: 'what-if', title: 'What if', key: 'w', Icon: Crosshair, View: WhatIfPage },
  { name: 'history', title: 'History', key: 'h', Icon: Clock, View: HistoryPage },
];

export function render(page: ReactNode): void {
  const root = document.getElementById('page');
  if (root !== null) createRoot(root).render(<StrictMode>{page}</StrictMode>);
}

interface FrameProps {
  readonly pages?: readonly PageEntry[];
  /** Stands above each page. */
  readonly toolbar?: ReactNode;
  /** Further entries of the navigation. */
  readonly children?: ReactNode;
}

export function Frame({ pages = [], toolbar, children }: FrameProps): ReactNode {
  const { overview, connection, time, abilities } = useLive();
  const { page } = useSelection();
  const dialog = useStore(dialogStore);
  const changes = useDraftSize();
  useFocusKeeper();
  useKeys([...MAIN_PAGES, ...pages]);
  if (overview === undefined) return <p className="waiting">Waiting for the cluster …</p>;
  const View = [...MAIN_PAGES, ...pages].find(({ name }) => name === page)?.View ?? OverviewPage;
  const toLink = ({ name, title, Icon }: PageEntry) => (
    <Link key={name} to={{ page: name }} aria-current={page === name ? 'page' : undefined}>
      <Icon />
      {title}
      {name === 'draft' && changes > 0 && <b className="badge">{changes}</b>}
    </Link>
  );
  return (
    <div className={`frame ${connection}`}>
      <Header overview={overview} />
      <nav aria-label="Pages">
        {MAIN_PAGES.filter(({ name }) => name !== 'draft' || abilities.includes('operate')).map(toLink)}
        <hr />
        {pages.map(toLink)}
        {children}
        <small>
          {connection === 'live' ? 'Live' : 'Last update'} · <Time value={time} />
        </small>
      </nav>
      <main>
        {connection === 'stale' && (
          <p className="banner" role="alert">
            No connection since <Time value={time} />: the states may have changed. The page tries the other
            nodes.
          </p>
        )}
        {toolbar}
        <View overview={overview} />
        <Notice />
        {dialog}
      </main>
    </div>
  );
}

/** The number of changes in the draft. Also keeps the draft on top of the present configuration. */
function useDraftSize(): number {
  const [draft, version] = [useStore(draftStore), useConfigurationVersion()];
  const draftVersion = draft?.version;
  useEffect(() => {
    if (version !== '' && draftVersion !== version) followCluster().catch(() => undefined);
  }, [version, draftVersion]);
  return useMemo(() => (draft === null ? 0 : compareTexts(draft).length + draft.steps.length), [draft]);
}

function Notice(): ReactNode {
  const text = useStore(notice);
  return (
    text !== '' && (
      <p className="notice" role="alert">
        <StateSymbol name="failed" />
        {text}
        <Button onClick={() => notice.set('')}>Close</Button>
      </p>
    )
  );
}

function Header({ overview }: { readonly overview: Overview }): ReactNode {
  const { cluster, problems, resources } = overview;
  const nodes = overview.nodes.filter(({ kind }) => kind === 'cluster');
  const urgent = listCauses(overview).filter(({ severity }) => severity !== 'note').length;
  const online = nodes.filter(({ state }) => !['offline', 'lost'].includes(state)).length;
  const busy = resources.filter(({ kind, state }) => kind === 'primitive' && state === 'busy').length;
  const name = cluster.name || 'Cluster';
  useEffect(() => {
    document.title = urgent === 0 ? name : `(${urgent}) ${name}`;
  }, [urgent, name]);
  return (
    <header className="bar">
      <h1>{name}</h1>
      <span role="status">
        <StateSymbol
          name={problems[0]?.severity === 'failed' ? 'failed' : urgent === 0 ? 'running' : 'attention'}
        />
        <strong>{urgent === 0 ? 'All is well' : `${urgent} need${urgent === 1 ? 's' : ''} attention`}</strong>
      </span>
      <span className="wide">
        <StateSymbol name={cluster.quorate ? 'running' : 'failed'} />
        <strong>{cluster.quorate ? 'Quorum' : 'No quorum'}</strong> {online} of {nodes.length} nodes
      </span>
      <span className="wide">
        DC <strong>{cluster.dc ?? 'none'}</strong>
      </span>
      {busy > 0 && (
        <span className="wide">
          <StateSymbol name="busy" />
          {count(busy, 'action')} running
        </span>
      )}
      <SearchField overview={overview} />
      <span className="wide">{useLive().login?.user}</span>
    </header>
  );
}
