/** The work on a replica: it follows the primary or nobody, and gets its score. */
import { formatState, SCORES } from '../../../core/redis/attributes.ts';
import { chooseSource, findPrimary, type Link, rateReplica } from '../../../core/redis/replication.ts';
import type { Client } from '../client.ts';
import { readLogin } from '../login.ts';
import { NOBODY } from '../settings.ts';
import type { Context } from './context.ts';
import { createReport, isLoading, publish, type Reading, type Server } from './observe.ts';

export async function detach(client: Client): Promise<void> {
  await client.changeSettings({ 'replica-read-only': 'yes' });
  await client.send('REPLICAOF', ...NOBODY);
}

const readLink = ({ info }: Server): Link => ({
  node: info.master_port === NOBODY[1] ? undefined : info.master_host,
  isUp: info.master_link_status === 'up',
});

/** The commands that make the server a replica of this primary. A person can have changed `masterauth` with the password. */
function planFollowing(
  { installation, node }: Context,
  { info, settings }: Server,
  source: { readonly node: string; readonly port: string },
): readonly (readonly string[])[] {
  const { user, password } = readLogin(installation);
  const hasLogin = settings.masteruser === user && settings.masterauth === password;
  const isAnnounced = settings['replica-announce-ip'] === node;
  const follows = info.master_host === source.node && info.master_port === source.port;
  return [
    ...(hasLogin && isAnnounced
      ? []
      : [['CONFIG', 'SET', 'masteruser', user, 'masterauth', password, 'replica-announce-ip', node]]),
    // The primary gets the name only with a new connection, which continues at the same offset.
    ...(follows && !isAnnounced ? [['CLIENT', 'KILL', 'TYPE', 'master']] : []),
    ...(follows ? [] : [['REPLICAOF', source.node, source.port]]),
  ];
}

/** Without `mayChange`, as in a probe, only publishes the state. */
export async function tendReplica(
  context: Context,
  server: Server,
  reading: Reading,
  { mayChange }: { readonly mayChange: boolean },
): Promise<void> {
  if (isLoading(server))
    return publish(context, createReport(context, server, 'loading'), {
      score: SCORES.never,
      state: formatState('loading'),
    });

  const view = { ...reading, local: createReport(context, server, 'replica') };
  const primary = findPrimary(view);
  const link = readLink(server);
  const source = chooseSource(view, link);

  let commands: readonly (readonly string[])[] = [];
  if (source === undefined && link.node !== undefined) commands = [['REPLICAOF', ...NOBODY]];
  if (source !== undefined && source === primary?.node)
    commands = planFollowing(context, server, { node: source, port: String(primary.port) });

  const changes = commands.length > 0 && mayChange && (await context.cluster.isManaged());
  if (changes) for (const words of commands) await server.client.send(...words);
  await publish(context, view.local, rateReplica(view, changes ? { node: source, isUp: false } : link));
}
