/** The scripts that also change the hosts. Their code is loaded only when one of them runs. */
import type { Template } from '../../core/crm-language/recipes/definition.ts';
import { MARIADB_TAKEOVER } from '../../core/crm-language/recipes/mariadb.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { RESTORE, TAKEOVER } from '../../core/crm-language/recipes/postgresql.ts';
import { REDIS_TAKEOVER } from '../../core/crm-language/recipes/redis.ts';
import { TERMINAL_RECIPES } from '../../core/crm-language/recipes/terminal-recipes.ts';
import type { Session } from '../session/session.ts';

export const HOST_SCRIPTS: Readonly<Record<string, Template>> = {
  ...TERMINAL_RECIPES,
  'postgresql-takeover': TAKEOVER,
  'postgresql-restore': RESTORE,
  'mariadb-takeover': MARIADB_TAKEOVER,
  'redis-takeover': REDIS_TAKEOVER,
};

export const isHostScript = (name = ''): boolean => Object.hasOwn(HOST_SCRIPTS, name);

/** The scripts that repair a database act on the resource that its set-up has created. */
export const getDefaultId = (name: string): string => name.replace(/^(postgresql|mariadb|redis)-.*/, '$1');

export async function runHostScript(
  session: Session,
  name: string,
  values: Values,
  options: { readonly isPlan: boolean },
): Promise<boolean> {
  if (name === 'mariadb')
    return (await import('../mariadb/set-up.ts')).setUpMariaDb(session, values, options);
  if (name === 'mariadb-takeover')
    return (await import('../mariadb/take-over.ts')).runTakeover(session, values, options);
  if (name === 'redis-takeover')
    return (await import('../databases/redis-takeover.ts')).runRedisTakeover(session, values, options);
  if (name === 'redis' || name === 'galera') {
    const { setUpServers } = await import('../databases/set-up.ts');
    return name === 'redis'
      ? setUpServers(session, (await import('../databases/redis.ts')).REDIS_KIND, values, options)
      : setUpServers(session, (await import('../databases/galera.ts')).GALERA_KIND, values, options);
  }

  const { runDatabaseScript } = await import('../postgresql/run-script.ts');
  return runDatabaseScript(session, name, values, options);
}
