/** `reset-connections` with the real kernel, nft and ss. The file runs itself again in namespaces of its own. */
import assert from 'node:assert/strict';
import { execSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, isIPv6 } from 'node:net';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { service, until } from '../../../test/support/hosts/service-host.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { ConnectionReset } from './connection-reset.ts';

const UNSHARE = ['--user', '--map-root-user', '--net', '--mount'];
const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;
const PORT = 5432;
const EXITED = { kind: 'exited', effect: 1, status: 0, stdout: '', stderr: '' };

const NETWORK = `mount -t tmpfs run /run; ip netns add client; ip link set lo up
ip link add front type veth peer name port netns client; ip link set front up; ip -n client link set port up
ip -n client address add 10.9.9.2/24 dev port; ip -n client address add fd00::2/64 dev port nodad
for last in 1 9 90; do ip address add 10.9.9.$last/24 dev front; ip address add fd00::$last/64 dev front nodad; done`;

/** As a firewall does, it accepts the port before our table sees the packet. */
const FIREWALL = `table inet firewall { chain input { type filter hook input priority -100; policy drop; ct state established accept; meta l4proto ipv6-icmp accept; tcp dport ${PORT} accept; }; }`;

/** Sends its request, prints each event, and waits for ever. */
const CLIENT = `const [host, request] = process.argv.slice(1);
const socket = require('net').connect({ host, port: ${PORT}, allowHalfOpen: true }, () => console.log('connected'));
socket.on('error', ({ code }) => console.log(code)).resume();
if (request === 'last') socket.end(request); else socket.write(request);
console.log('calling'); setInterval(() => {}, 1000);`;

const run = command => execSync(command, { encoding: 'utf8' });

function startClient(context, address, request = 'query') {
  const child = spawn('ip', ['netns', 'exec', 'client', process.execPath, '-e', CLIENT, address, request]);
  const events = [];
  child.stdout.on('data', text => events.push(...String(text).trim().split('\n')));
  context.after(() => child.kill());
  return events;
}

/** It never answers a query, and closes its own direction for the request `finish`. */
async function startServer(context, host) {
  const server = createServer({ allowHalfOpen: true }, socket => {
    socket.on('error', () => {}).on('data', request => String(request) === 'finish' && socket.end());
    context.after(() => socket.destroy());
  });
  context.after(() => server.close());
  await once(server.listen(PORT, host), 'listening');
}

function createStop(context, parameters, timeoutMs = 20_000) {
  const lines = [];
  const options = { stateFolder: createTestFolder(context), log: (_, text) => lines.push(text) };
  const action = { ...service('address', parameters), effect: 1, action: 'stop' };
  const resets = new ConnectionReset(options);
  return {
    lines,
    options,
    resets,
    begin: () => resets.beforeAgent({ ...action, resetsConnections: { timeoutMs } }),
  };
}

const listClientStates = address =>
  run(`ip netns exec client ss -Htna dst ${isIPv6(address) ? `[${address}]` : address}`)
    .match(/^\S+/gm)
    ?.sort() ?? [];

function declareTests() {
  run(`set -e; ${NETWORK}; nft '${FIREWALL}'`);
  const ruleset = run('nft list ruleset');

  for (const [listener, parameters, address, other] of [
    ['10.9.9.9', { ip: '10.9.9.9' }, '10.9.9.9', undefined],
    ['0.0.0.0', { ip: '10.9.9.9/24' }, '10.9.9.9', '10.9.9.90'],
    ['::', { ip: '10.9.9.9' }, '10.9.9.9', 'fd00::9'],
    ['::', { ipv6addr: 'FD00:0::9' }, 'fd00::9', 'fd00::90'],
  ])
    test(`the stop of ${address} resets only its connections to a server on ${listener}`, async context => {
      await startServer(context, listener);
      const [waiting] = ['query', 'last', 'finish'].map(request => startClient(context, address, request));
      const bystander = other && startClient(context, other);
      await until(() => listClientStates(address).join() === 'CLOSE-WAIT,ESTAB,FIN-WAIT-2');
      await until(() => !bystander || bystander.includes('connected'));
      const { lines, resets, begin } = createStop(context, parameters);

      await begin();
      await until(() => waiting.includes('ECONNRESET') && listClientStates(address).length === 0);
      assert.deepEqual(lines, [`connections to ${address} that were reset: 3`]);

      const late = startClient(context, address);
      const lateBystander = other && startClient(context, other);
      await until(() => late.length > 0 && (!lateBystander || lateBystander.includes('connected')));
      await wait(200);
      assert.deepEqual(listClientStates(address), ['SYN-SENT']);

      await resets.afterAgent(EXITED);
      await until(() => late.includes('connected'));
      assert.equal(run('nft list ruleset'), ruleset);
      if (other) assert.deepEqual(listClientStates(other), ['ESTAB', 'ESTAB']);
    });

  test('a mistaken wildcard as the address resets nothing', async context => {
    await startServer(context, '::');
    const clients = ['10.9.9.1', 'fd00::1'].map(address => startClient(context, address));
    await until(() => clients.every(events => events.includes('connected')));

    for (const ip of ['0.0.0.0', '::']) {
      const { resets, begin } = createStop(context, { ip });
      await begin();
      await resets.afterAgent(EXITED);
    }
    assert.deepEqual(['10.9.9.1', 'fd00::1'].flatMap(listClientStates), ['ESTAB', 'ESTAB']);
  });

  test('a local client that has called from the address during the stop gets an error', async context => {
    const { resets, begin } = createStop(context, { ip: 'fd00::9' });
    await begin();
    const failure = once(connect({ host: 'fd00::9', port: PORT }), 'error');
    await until(() => run('ss -Htn state syn-sent src [fd00::9]') !== '');

    await resets.afterAgent(EXITED);
    assert.equal((await failure)[0].code, 'ECONNABORTED');
  });

  test('the rule of a killed executor expires, and the next executor deletes its table', async context => {
    await startServer(context, '0.0.0.0');
    const { options, begin } = createStop(context, { ip: '10.9.9.9' }, 3000);
    await begin();
    await until(() => /10\.9\.9\.9 timeout 3s/.test(run('nft list ruleset')));

    const client = startClient(context, '10.9.9.9');
    await until(() => client.includes('connected'));
    await new ConnectionReset(options).deleteLeftTables();
    assert.equal(run('nft list ruleset'), ruleset);
  });
}

const runInside = words => spawnSync('unshare', [...UNSHARE, ...words], { encoding: 'utf8', env: { PATH } });

if (process.argv.includes('--in-namespaces')) declareTests();
else {
  const isPossible = runInside(['sh', '-ec', `${NETWORK}; nft '${FIREWALL}'; ss -V`]).status === 0;
  const skip = !isPossible && 'needs user namespaces with IPv6, iproute2 and nftables';
  test('reset-connections in namespaces', { skip }, () => {
    const { status, stdout, stderr } = runInside([process.execPath, import.meta.filename, '--in-namespaces']);
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /the rule of a killed executor expires/);
  });
}
