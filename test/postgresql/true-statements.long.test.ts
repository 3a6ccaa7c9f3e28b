/** What the agent publishes about a copy in trouble, with real servers. */
import assert from 'node:assert/strict';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { AFTER_FAILED_REPAIR, NO_PASSWORD } from '../../src/core/replication/states.ts';
import { spawnProgram } from '../../src/postgresql/programs.ts';
import { RunFolder } from '../../src/postgresql/run-state.ts';
import { performSetup } from '../../src/postgresql/setup.ts';
import { createSite, type Hosts, REQUIRES_POSTGRESQL } from './site.ts';

test('a copy in trouble', REQUIRES_POSTGRESQL, async context => {
  const site = await createSite(context, ['a', 'b'], site => {
    site.settings = 'superuser_reserved_connections = 98';
  });
  const [a, b] = site.hosts as Hosts;

  await context.test(
    'names the missing password of an empty disk, and stays in trouble until it streams',
    async () => {
      await b.perform('stop');
      b.shell('rm -r data data.cluster');
      await b.perform('start');
      await site.monitorUntil(() => b.state.endsWith(NO_PASSWORD));

      await performSetup({
        ...b.parameters,
        access: { password: 'secret', address: '127.0.0.1', peers: ['127.0.0.1'] },
      });
      const states = new Set<string>();
      await site.monitorUntil(() => {
        if (/^(?:synchronous )?standby$/.test(b.state)) return true;
        states.add(b.state);
        return false;
      });
      assert.ok([...states].some(state => state.startsWith('repairing')));
      for (const state of states)
        assert.ok(state.startsWith('hindered') || state.endsWith(AFTER_FAILED_REPAIR), state);
    },
  );

  await context.test('is not stopped by the set-up that stores the password', async () => {
    await performSetup({ ...b.parameters, stopsServer: true });
    assert.equal(await b.monitor(), 0);
  });

  await context.test('shows the end of its log, without passwords and control characters', async () => {
    assert.throws(() => a.sql("SELECT E'password=hunter2 \\x1b[2J'::int"));
    const { log } = await performSetup({ ...a.parameters, readsLog: true });
    const text = log?.lines.join(' ') ?? '';
    assert.match(text, /invalid input syntax for type integer: "password=\*+/);
    assert.doesNotMatch(text, /hunter2|\p{Cc}/u);
  });

  await context.test('warns when its connections have been used up for a minute', async () => {
    const command = ['psql', `host=${a.folder} port=${a.port} dbname=postgres`] as const;
    const clients = [1, 2].map(() =>
      spawnProgram(a.instance, command, { stdio: ['pipe', 'ignore', 'ignore'] }),
    );
    const endClients = () => clients.map(({ stdin }) => stdin?.end());
    context.after(endClients);
    const run = new RunFolder(join(a.folder, 'run/PostgreSQL-db'));
    await site.monitorUntil(() => run.state?.fullSince !== undefined);
    assert.equal(a.attributes.get('db-used-up-connections'), undefined);

    run.update({ fullSince: uptime() - 61 });
    await a.monitor();
    assert.equal(a.attributes.get('db-used-up-connections'), '2');

    endClients();
    await site.monitorUntil(() => !a.attributes.has('db-used-up-connections'));
  });
});
