import { ANY_TEXT, BOOLEAN, list, openRecord, type TypeOf } from '../core/base/shape.ts';

export const STARTER = openRecord({
  name: ANY_TEXT,
  /** It runs nothing but this server, so the set-up may disable it. */
  isOwn: BOOLEAN,
  isEnabled: BOOLEAN,
  /** Enabled services that start it, also while it is disabled. */
  dependents: list(ANY_TEXT),
});

/** A unit of systemd that starts the server. */
export type Starter = TypeOf<typeof STARTER>;
