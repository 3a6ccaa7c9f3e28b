import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTestSession } from '../../../test/support/hosts/test-session.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { formatXml } from '../../core/xml/format.ts';
import { createCib } from '../../playground/example.ts';
import { admitReplacement } from './restore-stopped.ts';

const UNTIED = `node 1: a
primitive files ocf:heartbeat:Filesystem params device=/dev/disk/by-id/data directory=/srv fstype=xfs
primitive app systemd:app`;
const TIED = `${UNTIED}\ncolocation tie inf: app files`;
const formatCorosync = name => `totem {\ncluster_name: ${name}\n}\n`;

/** The backup is that of the cluster `shop`. Returns the errors. */
async function restore(
  saved,
  { name = 'shop', stored = formatXml(createCib(TIED)), usedHosts = ['a'] } = {},
) {
  const { session, takeErrors } = createTestSession(async () => ({ status: 0, output: stored, errors: '' }));
  session.options.yes = true;
  const hosts = [{ name: 'a', facts: { configuration: formatCorosync(name) } }];
  const corosync = parseDocument(formatCorosync('shop')).document;

  const isAdmitted = await admitReplacement(session, { hosts, usedHosts, corosync }, createCib(saved));
  const errors = takeErrors();
  assert.equal(isAdmitted, !errors.includes('ERROR'));
  return errors;
}

test('a stopped cluster gets its backup, but not one that frees a service from its disk', async () => {
  assert.equal(await restore(TIED), '');
  assert.match(await restore(UNTIED), /ERROR: tie would no longer tie app to the storage files/);
});

test('only --erase lets a restore replace another cluster', async () =>
  assert.match(await restore(TIED, { name: 'mail' }), /ERROR: a has the other cluster mail .* only --erase/));

test('neither a damaged CIB nor a cluster without resources prevents a restore', async () => {
  assert.equal(await restore(UNTIED, { stored: '<cib' }), '');
  assert.equal(await restore(UNTIED, { name: 'mail', usedHosts: [] }), '');
});
