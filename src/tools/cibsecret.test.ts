import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ScriptedCluster } from '../../test/support/clusters/scripted-cluster.ts';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import { formatText } from '../planning/change.ts';
import { readCib } from '../sim/steered-cluster.ts';
import { SecretStore } from '../system/secrets/secret-store.ts';
import { tool } from './cibsecret.ts';
import { executeTool } from './shared/tool.ts';

/** The tool runs on a, where each call of ssh fails. `db` has the password `old`. */
function setUp(context, nodeOfDb, nodeCount = 2) {
  const folder = createTestFolder(context);
  const { PATH } = process.env;
  writeFileSync(join(folder, 'ssh'), '#!/bin/sh\necho No route >&2; exit 255\n', { mode: 0o755 });
  process.env.PATH = `${folder}:${PATH}`;
  context.after(() => Object.assign(process.env, { PATH }));
  const cluster = new ScriptedCluster(nodeCount);
  cluster.configure(`primitive db ocf:pacemaker:Dummy params passwd=old; location home db inf: ${nodeOfDb}`);
  const cibsecret = async line => {
    const parts = [];
    const exit = await executeTool(tool, {
      args: line.split(' '),
      environment: { PCMK_node_folder: folder },
      connection: { request: async request => cluster.request(cluster.node('a'), request) },
      writeOutput: text => parts.push(text),
      writeError: text => parts.push(text),
    });
    return `${exit}: ${parts.join('')}`;
  };
  return {
    cluster,
    folder,
    cibsecret,
    readParameter: () => /passwd="?([^\s"]+)/.exec(formatText(readCib(cluster.node('a'))))?.[1],
    readSecret: () =>
      new SecretStore(join(folder, 'secrets')).read({ resource: 'db', parameter: 'passwd' }).value,
  };
}

test('the parameter stays if the node that runs the resource does not get the secret', async context => {
  const { cibsecret, readParameter } = setUp(context, 'b');
  assert.match(await cibsecret('stash db passwd'), /^error: .*db runs on b and would fail/s);
  assert.equal(readParameter(), 'old');
});

test('a value moves to the secrets and back, and no command overwrites it by mistake', async context => {
  const { cibsecret, readParameter, readSecret } = setUp(context, 'a');
  for (const [line, result, parameter, secret] of [
    ['set db passwd new', /^config: .*delete it first/, 'old'],
    ['set bd passwd new', /^no-such-object/, 'old'],
    ['check db passwd', /not set as secret/, 'old'],
    ['unstash db passwd', /nothing to unstash/, 'old'],
    ['stash db user', /nothing to stash/, 'old'],
    ['stash db passwd', /^ok: .*node b has not been updated \(No route\)/s, 'lrm://', 'old'],
    ['stash db passwd', /already set as secret/, 'lrm://', 'old'],
    ['set db passwd new', /^ok/, 'lrm://', 'new'],
    ['get db passwd', /^ok: new\n$/, 'lrm://', 'new'],
    ['sync', /syncing \S+ to b .*has not been updated/s, 'lrm://', 'new'],
    ['unstash db passwd', /^ok/, 'new'],
    ['--no-cib set db passwd other', /^ok/, 'new', 'other'],
    ['delete db passwd', /^ok/],
  ]) {
    assert.match(await cibsecret(line), result);
    assert.deepEqual({ parameter: readParameter(), secret: readSecret() }, { parameter, secret }, line);
  }
});

test('a change without quorum has the warning of the other tools', async context => {
  const { cluster, cibsecret } = setUp(context, 'a', 3);
  for (const name of 'bc') cluster.destroy(name);
  cluster.run(30_000);

  assert.match(await cibsecret('stash db passwd'), /^ok: .*warning: This change is provisional/s);
});

test('a node that has missed a value cannot replace it by a sync', async context => {
  const { cibsecret, folder } = setUp(context, 'a');
  assert.match(
    await cibsecret('stash db passwd'),
    /node b has not been updated .* "cibsecret sync" on a when/,
  );
  const list = join(folder, 'secrets/db/passwd.missed');
  assert.equal(readFileSync(list, 'utf8'), 'b\n');

  // From here on, b answers, and has the files of this folder.
  writeFileSync(join(folder, 'ssh'), '#!/bin/sh\nfor script; do :; done\nexec sh -c "$script"\n');
  writeFileSync(list, 'a\n');
  assert.match(
    await cibsecret('sync'),
    /^error: ERROR: a has missed the new value of .*db\/passwd, .* run it on b/,
  );

  const secondList = join(folder, 'secrets/db/token.missed');
  writeFileSync(secondList, 'a\n');
  assert.match(
    await cibsecret('sync'),
    /value of \S*db\/passwd, \S*db\/token, which .* set those values again/,
  );

  for (const path of [list, secondList]) writeFileSync(path, 'b\n');
  assert.match(await cibsecret('sync'), /^ok: /);
  assert.equal(existsSync(list), false);
});
