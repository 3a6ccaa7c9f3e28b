/** The short test of remote nodes. `remote-events.test.ts` has all events. */
import { testWithRemotes } from './remote-cluster.ts';
import * as events from './remote-events.ts';

const kind = 'debian';

testWithRemotes('a remote node', { kind, ...events.REMOTE_LAYOUT }, async (cluster, context) => {
  const check = (title: string, event: events.RemoteEvent) =>
    cluster.check(context, title, () => event(cluster, kind));
  await events.start(cluster, kind);
  await check('its connection moves, and the service is not touched', events.moveConnection);
  await check('its holder dies: only the holder is fenced', events.loseHolder);
  await check('it loses its power, and is fenced', events.losePower);
});
