/** The page of a running cluster. */
import { Bell, BookOpen, Fence, KeyRound, LogOut, Play } from 'lucide-react';
import type { ReactNode } from 'react';
import { AccessPage } from './access.tsx';
import { AlertsPage } from './alerts.tsx';
import { dropSavedDraft, restoreDraft } from './data/draft.ts';
import { publish, setBackend, showFailure, useLive } from './data/live.ts';
import { connect, disconnect, server, watchConnection } from './data/server.ts';
import { FencingPage } from './fencing.tsx';
import { Frame, type PageEntry, render } from './frame.tsx';
import { LoginPage } from './login.tsx';
import { ManualLink } from './parts/manual-link.tsx';

const PAGES: readonly PageEntry[] = [
  { name: 'fencing', title: 'Fencing', key: 'f', Icon: Fence, View: FencingPage },
  { name: 'alerts', title: 'Alerts', key: 'a', Icon: Bell, View: AlertsPage },
  { name: 'access', title: 'Access', key: 'u', Icon: KeyRound, View: AccessPage },
];

/** The reload also drops the user's copy of the CIB. */
async function logOut(): Promise<void> {
  await server.request('POST logout');
  disconnect();
  dropSavedDraft();
  location.reload();
}

function Page(): ReactNode {
  const { connection, login } = useLive();
  if (connection === 'refused') return <LoginPage />;
  if (connection === 'denied')
    return <LoginPage reason={`The ACLs give ${login?.user} no permission to read the configuration.`} />;
  return (
    <Frame pages={PAGES}>
      <ManualLink page="README.md">
        <BookOpen />
        Manual
      </ManualLink>
      <a href="playground.html">
        <Play />
        Playground
      </a>
      <button type="button" onClick={() => showFailure(logOut())}>
        <LogOut />
        Log out
      </button>
    </Frame>
  );
}

setBackend(server);
publish({ abilities: [] });
restoreDraft();
connect();
watchConnection();
render(<Page />);
