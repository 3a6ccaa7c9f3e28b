/** The agent `gate` on two hosts, which share a file for each attribute and a log of the pooler. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { until } from '../../../test/support/hosts/service-host.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';

const AGENT = `${import.meta.dirname}/../../../agents/ocf/pacemaker/gate`;

const ATTRD_UPDATER = `#!/bin/sh
cd "$SITE" && [ ! -e no-cluster ] || exit 102
while [ $# -gt 0 ]; do
  case $1 in -n) name=$2 ;; --update) value=$2 action=$1 ;; --query | --delete) action=$1 ;; esac
  shift
done
case $action in
  --update) echo "name=\\"$name\\" host=\\"$HOST\\" value=\\"$value\\"" >$name.$HOST ;;
  --delete) rm -f $name.$HOST ;;
  --query) cat $name.* ;;
esac`;

function createSite(context) {
  const folder = createTestFolder(context);
  writeFileSync(`${folder}/attrd_updater`, ATTRD_UPDATER, { mode: 0o755 });
  writeFileSync(`${folder}/cibadmin`, '#!/bin/sh\n[ ! -e "$SITE/deleted" ] || exit 105', { mode: 0o755 });
  const read = name => (existsSync(`${folder}/${name}`) ? readFileSync(`${folder}/${name}`, 'utf8') : '');

  function begin(host, action, parameters = {}) {
    const values = {
      close: 'echo "close $HOST" >>"$SITE/pooler"',
      open: '[ ! -e "$SITE/away" ] && echo "open $HOST" >>"$SITE/pooler"',
      CRM_meta_interval: action === 'monitor' ? '10000' : '0',
      ...parameters,
    };
    const env = {
      ...Object.fromEntries(Object.entries(values).map(([name, value]) => [`OCF_RESKEY_${name}`, value])),
      PATH: process.env.PATH,
      HA_SBIN_DIR: folder,
      HA_RSCTMP: `${folder}/${host}`,
      OCF_RESOURCE_INSTANCE: 'gate',
      SITE: folder,
      HOST: host,
    };
    return spawn(AGENT, [action], { env, detached: true, stdio: ['ignore', 'ignore', 'pipe'] });
  }

  return {
    folder,
    begin,
    run: async (...words) => (await once(begin(...words), 'exit'))[0],
    create: name => writeFileSync(`${folder}/${name}`, ''),
    remove: name => rmSync(`${folder}/${name}`),
    readCalls: () => read('pooler').match(/.+/g) ?? [],
    readWarning: host => /value="([^,]*)/.exec(read(`gate-open-failure.${host}`))?.[1],
    hasTimer: host => existsSync(`${folder}/${host}/gate-gate.timer`),
  };
}

const SHORT_LEASE = { patience: '2', lease: '3s' };

describe('the agent gate', { concurrency: true, skip: needsLinux }, () => {
  test('closes at a stop and opens at the next start, which ends the timer', async context => {
    const site = createSite(context);
    const statuses = [];
    for (const action of ['monitor', 'stop', 'start', 'monitor', 'stop', 'stop', 'monitor'])
      statuses.push(await site.run('n1', action));
    assert.deepEqual(statuses, [7, 0, 0, 0, 0, 0, 7]);
    assert.ok(site.hasTimer('n1'));

    await site.run('n2', 'start');
    await until(() => !site.hasTimer('n1'));
    assert.deepEqual(site.readCalls(), ['open n1', 'close n1', 'open n2']);
  });

  test('opens after its lease if the stop is killed and the cluster is gone', async context => {
    const site = createSite(context);
    await site.run('n1', 'start');
    site.create('no-cluster');
    const close = 'echo closing >>"$SITE/pooler"; sleep 10';
    const stop = site.begin('n1', 'stop', { ...SHORT_LEASE, close });
    await until(() => site.readCalls().includes('closing'));

    process.kill(-stop.pid, 'SIGKILL');
    await until(() => !site.hasTimer('n1'));
    assert.deepEqual(site.readCalls(), ['open n1', 'closing', 'open n1']);
  });

  test('opens after its lease if the next host has failed to, although that has opened earlier', async context => {
    const site = createSite(context);
    await site.run('n1', 'start');
    await site.run('n1', 'stop');
    await site.run('n2', 'start');
    await site.run('n2', 'stop', { close: '' });
    await site.run('n1', 'start');

    await site.run('n1', 'stop', SHORT_LEASE);
    await site.run('n2', 'start', { open: 'false' });
    await until(() => !site.hasTimer('n1'));
    assert.deepEqual(site.readCalls().slice(-2), ['close n1', 'open n1']);
  });

  test('lets no old timer open the next close on the same host', async context => {
    const site = createSite(context);
    site.create('no-cluster');
    await site.run('n1', 'start');
    await site.run('n1', 'stop', SHORT_LEASE);
    await site.run('n1', 'start');
    await site.run('n1', 'stop');

    await wait(4500);
    assert.equal(site.readCalls().at(-1), 'close n1');
  });

  test('kills a command with its children after the patience, and succeeds', async context => {
    const site = createSite(context);
    const slow = 'trap "" TERM; (sleep 2; echo late >>"$SITE/pooler") & wait';
    assert.equal(await site.run('n2', 'start', { open: slow, patience: '1' }), 0);
    assert.equal(site.readWarning('n2'), 'no end within 1 s');

    await site.run('n1', 'start');
    assert.equal(await site.run('n1', 'stop', { close: slow, patience: '1' }), 0);
    await wait(1500);
    assert.deepEqual(site.readCalls(), ['open n1']);
  });

  test('names a failed close in the exit reason of its stop, which succeeds', async context => {
    const site = createSite(context);
    await site.run('n1', 'start');

    const stop = site.begin('n1', 'stop', { close: 'exit 3', ...SHORT_LEASE });
    const [stderr, [status]] = await Promise.all([text(stop.stderr), once(stop, 'exit')]);
    assert.equal(status, 0);
    assert.match(stderr, /^ocf-exit-reason:the clients were not held back: close has failed: exit status 3/m);
  });

  test('warns of a failed open, and its monitor repeats that until it succeeds', async context => {
    const site = createSite(context);
    site.create('away');
    assert.equal(await site.run('n1', 'start'), 0);
    assert.equal(await site.run('n1', 'monitor'), 0);
    assert.equal(site.readWarning('n1'), 'exit status 1');
    assert.equal(statSync(`${site.folder}/n1/gate-gate.open-output`).mode & 0o777, 0o600);

    site.remove('away');
    await site.run('n1', 'monitor', { CRM_meta_interval: '0' });
    assert.deepEqual(site.readCalls(), []);

    site.create('no-cluster');
    await site.run('n1', 'monitor');
    site.remove('no-cluster');
    await site.run('n1', 'monitor');
    assert.deepEqual(site.readCalls(), ['open n1']);
    assert.equal(site.readWarning('n1'), undefined);
  });

  test('repeats a failed open after a stop alone, and starts no timer after a good one', async context => {
    const site = createSite(context);
    const alone = { ...SHORT_LEASE, CRM_meta_stops_alone: 'true' };
    await site.run('n1', 'start');
    await site.run('n1', 'stop', alone);
    assert.ok(!site.hasTimer('n1'));

    await site.run('n2', 'start', { open: 'false' });
    await site.run('n2', 'stop', alone);
    await until(() => !site.hasTimer('n2'));
    assert.deepEqual(site.readCalls(), ['open n1', 'open n2']);
  });

  for (const [situation, atStart, atStop] of [
    ['its open has failed', { open: 'echo "misquoted' }, { open: 'echo "misquoted' }],
    ['only an earlier text of open has succeeded', {}, { open: 'false' }],
    ['it stops alone', {}, { CRM_meta_stops_alone: 'true' }],
    ['close is empty', {}, { close: '' }],
    ['its lease is no time', {}, { lease: 'soon' }],
  ])
    test(`does not close if ${situation}`, async context => {
      const site = createSite(context);
      await site.run('n1', 'start', atStart);
      assert.equal(await site.run('n1', 'stop', atStop), 0);
      assert.ok(!site.readCalls().includes('close n1'));
      assert.equal(await site.run('n1', 'monitor'), 7);
    });

  test('does not close if it cannot record its timer, and opens if it cannot record its state', async context => {
    const site = createSite(context);
    await site.run('n1', 'start');
    mkdirSync(`${site.folder}/n1/gate-gate.timer`);
    assert.equal(await site.run('n1', 'stop'), 0);

    site.create('n2');
    assert.equal(await site.run('n2', 'start'), 4);
    assert.deepEqual(site.readCalls(), ['open n1', 'open n2']);
  });

  test('leaves an open that it owes to the timer', async context => {
    const site = createSite(context);
    site.create('away');
    await site.run('n1', 'start');
    await site.run('n1', 'stop', SHORT_LEASE);
    assert.equal(site.readWarning('n1'), 'exit status 1');

    site.remove('away');
    await until(() => !site.hasTimer('n1') && site.readWarning('n1') === undefined);
    assert.deepEqual(site.readCalls(), ['open n1']);
  });

  test('keeps its timer while open fails, unless the gate is deleted', async context => {
    const [kept, deleted] = [createSite(context), createSite(context)];
    deleted.create('deleted');
    for (const site of [kept, deleted]) {
      await site.run('n1', 'start');
      site.create('away');
      await site.run('n1', 'stop', SHORT_LEASE);
    }

    await until(() => !deleted.hasTimer('n1') && kept.readWarning('n1') !== undefined);
    await wait(200);
    assert.ok(kept.hasTimer('n1'));
  });

  test('refuses wrong parameters', async context => {
    const site = createSite(context);
    for (const wrong of [{ open: '' }, { patience: '0' }, { patience: '5h' }, { patience: '1min' }])
      assert.equal(await site.run('n1', 'validate-all', wrong), 6, JSON.stringify(wrong));
    assert.equal(await site.run('n1', 'validate-all', { patience: '1min', lease: '61' }), 0);
  });
});
