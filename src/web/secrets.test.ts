import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { KEY, startServer } from '../../test/support/clusters/simulated-server.ts';
import { Planner, readXml } from '../planning/planner.ts';
import { createApp, createMonitoringApp } from './app.ts';
import { openEndedSessions } from './ended-sessions.ts';

const DB = 'primitive db ocf:pacemaker:Dummy op monitor interval=10s params passwd=';

async function startWithSecret(context, password = 'mmm', role = 'view') {
  const server = await startServer(context);
  const token = await server.call('POST tokens', {
    body: { name: 'user', role, expires: '2100-01-01T00:00:00Z' },
  });
  assert.equal((await server.call('POST changes', { body: { update: `${DB}${password}` } })).status, 200);
  await server.settle();
  return { ...server, headers: { Authorization: `Bearer ${token.body.secret}` } };
}

test("a reader's plans and digests do not depend on a password", async context => {
  const answers = [];
  for (const password of ['aaa', 'zzz']) {
    const { call, headers } = await startWithSecret(context, password);
    const plan = async (update: string) =>
      (await call('POST plan', { body: { update }, headers })).body.effects;
    const rule = 'node 3: hamper attributes text=mmm\nlocation l db rule 5000: text string:lt param{passwd}';
    const history = /<lrm_resource id="db".*?<\/lrm_resource>/gs;
    const digests = (await call('GET cib', { headers })).body
      .match(history)
      .join()
      .match(/digest="\w+"/g);
    answers.push([await plan(`${DB}aaa`), await plan(rule), digests]);
  }
  assert.deepEqual(answers[0], answers[1]);
});

test('with the CIB of the page, only a changed parameter restarts a resource that has a password', async context => {
  const { call, services } = await startWithSecret(context);
  const planner = new Planner({ cib: readXml((await call('GET cib')).body), ...services.cluster.clock() });
  assert.deepEqual(planner.plan({}).actions, []);
  assert.match(
    planner.plan({ update: `${DB}"******" state=/run/db` }).effects[0].text,
    /restart.*db|db.*restart/i,
  );
  assert.equal((await call('GET configuration')).headers.get('Hidden-Values'), 'true');
});

test('an operator stops a resource without changing its password', async context => {
  const { call, headers, services } = await startWithSecret(context, 'mmm', 'operate');
  assert.equal((await call('POST resources/db/stop', { headers })).status, 200);
  assert.match(JSON.stringify(services.cluster.cib), /"mmm"/);
});

test('the streams of one token leave room for other users', async context => {
  const { app, headers } = await startWithSecret(context);
  const replies = [];
  for (let count = 0; count < 51; count += 1) replies.push(await app.request('/api/v1/events', { headers }));
  replies.push(await app.request('/api/v1/events', { headers: { Authorization: `Bearer ${KEY}` } }));
  const [lastAllowed, tooMany, otherUser] = replies.slice(49).map(({ status }) => status);
  assert.deepEqual({ lastAllowed, tooMany, otherUser }, { lastAllowed: 200, tooMany: 429, otherUser: 200 });
  for (const reply of replies) await reply.body.cancel();
});

test('a logout is saved for the next server', async context => {
  const { call, folder } = await startServer(context);
  const login = await call('POST login', { body: { user: 'alice', password: 'right' }, headers: {} });
  await call('POST logout', { headers: { Cookie: login.headers.get('Set-Cookie').split(';')[0] } });
  assert.equal(openEndedSessions(join(folder, 'ended-sessions.json')).initial.length, 1);
});

test('without TLS, the server answers to addresses, its name and its proxy', async context => {
  const { services, folder } = await startServer(context);
  const proxied = { ...services, plainHostName: 'node1', proxy: new URL('https://ha.example') };
  const app = createApp(proxied, createMonitoringApp(proxied), folder);
  const logIn = (host: string, Origin = `http://${host}`) =>
    app.request(`http://${host}/api/v1/login`, {
      method: 'POST',
      headers: { Origin },
      body: '{"user":"alice","password":"right"}',
    });
  const hosts = ['localhost:1', '127.0.0.1', '[::1]:1', 'node1'];
  for (const host of hosts) assert.equal((await logIn(host)).status, 200, host);
  assert.equal((await logIn('other.example')).status, 403);
  assert.match((await logIn('127.0.0.1', 'https://ha.example')).headers.get('Set-Cookie'), /Secure/);
  assert.equal((await logIn('127.0.0.1', 'https://other.example')).status, 403);
});
