import type { TerminalRecipe } from './definition.ts';
import { GALERA } from './galera.ts';
import { MARIADB } from './mariadb.ts';
import { SETUP } from './postgresql.ts';
import { REDIS } from './redis.ts';

/** The recipes that also change the hosts. */
export const TERMINAL_RECIPES: Readonly<Record<string, TerminalRecipe>> = {
  galera: GALERA,
  mariadb: MARIADB,
  redis: REDIS,
  postgresql: SETUP,
};
