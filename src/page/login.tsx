import { type FormEvent, type ReactNode, useState } from 'react';
import { select } from './data/selection.ts';
import { connect, server } from './data/server.ts';

const WRONG_KEY = 'The key in the address is wrong, or no longer valid.';

/** The server leads to this address after a wrong key. */
const readRefusal = (): string => (new URLSearchParams(location.search).has('refused') ? WRONG_KEY : '');

function enter(): void {
  // The new address has only the selection, without the refusal.
  select({});
  connect();
}

/** The login for members of the group haclient. */
export function LoginPage({ reason = readRefusal() }): ReactNode {
  const [message, setMessage] = useState(reason);
  const [isWaiting, setWaiting] = useState(false);
  const logIn = async (event: FormEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const { user, password } = Object.fromEntries(new FormData(event.currentTarget));
    setWaiting(true);
    await server
      .request('POST login', { body: { user, password } })
      .then(enter, (error: Error) => setMessage(error.message));
    setWaiting(false);
  };
  return (
    <main>
      <form className="sheet login" onSubmit={event => void logIn(event)}>
        <h1>Cluster</h1>
        <label>
          User
          <input name="user" autoComplete="username" required />
        </label>
        <label>
          Password
          <input name="password" type="password" autoComplete="current-password" required />
        </label>
        <button type="submit" className="button main" disabled={isWaiting}>
          {isWaiting ? 'Checking …' : 'Log in'}
        </button>
        <p role="alert">{message}</p>
        <p className="hint">
          With an account of this host that belongs to the group haclient. Or open the address that{' '}
          <code>pacemaker-web --show-address</code> prints there.
        </p>
      </form>
    </main>
  );
}
