import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatPrimitive, readStatedCluster } from '../../../test/support/clusters/stated-cluster.ts';
import { describeBlockedShutdown } from './blocked-shutdown.ts';

const UNMANAGED = { 'is-managed': 'false' };

for (const [title, { disk = {}, web = {}, node = 'n1', options = {}, last = 'start' }, expected] of [
  ['a managed group', {}, /^$/],
  [
    'an unmanaged last member',
    { web: UNMANAGED },
    /^the stop of n1 waits for disk, because web .*"crm resource manage web" on n1$/,
  ],
  [
    'a last member in maintenance',
    { web: { maintenance: 'true' } },
    /web must stop first, and is in maintenance/,
  ],
  ['a failed stop without fencing', { last: 'stop 1' }, /crm resource cleanup web/],
  ['an unmanaged first member', { disk: UNMANAGED }, /^$/],
  ['an unmanaged group', { disk: UNMANAGED, web: UNMANAGED }, /^$/],
  ['an unmanaged member on another node', { web: UNMANAGED, node: 'n2' }, /^$/],
  ['the maintenance mode', { options: { 'maintenance-mode': 'true' } }, /^$/],
])
  test(`the stop of a node with ${title}`, () => {
    const resources = `<group id="site">${formatPrimitive('disk', disk)}${formatPrimitive('web', web)}</group>`;
    const status = readStatedCluster({ resources, options, history: ['n1 disk start', `n1 web ${last}`] });
    assert.match(describeBlockedShutdown(status, [node]).join('\n'), expected);
  });
