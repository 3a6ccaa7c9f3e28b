/** The mount table and the open of the device are replaced. No mount has this number, so no process is a holder. */
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { replaceInFs, service } from '../../../test/support/hosts/service-host.ts';
import { createTestFolder } from '../../../test/support/hosts/test-folder.ts';
import { MOUNTS } from './mount-table.ts';
import { ServiceParts } from './service-parts.ts';

const OPTIONS = { skip: needsLinux };
const DEVICE = '/dev/no-such-disk';
const IN_USE = [`disk ${DEVICE} in use`];

const formatMount = (folder, { number = '4000:1', root = '/', type = 'xfs' } = {}) =>
  `9 1 ${number} ${root} /no-such/${folder} rw - ${type} ${DEVICE} rw\n`;

/** Each action has a new executor, and its agent leaves the mount table `tableAfter`. */
function setUp(context, table, { error = 'EBUSY', ...parameters } = {}) {
  const stateFolder = createTestFolder(context);
  const read = fs.readFileSync;
  let mounts = table;
  context.mock.method(fs.promises, 'open', () => Promise.reject({ code: error }));
  replaceInFs(context, 'readFileSync', (path, options) => (path === MOUNTS ? mounts : read(path, options)));
  context.after(() => {
    context.mock.restoreAll();
    syncBuiltinESMExports();
  });

  return async (action, tableAfter, { status = 0, folders = [] } = {}) => {
    const parts = new ServiceParts({ stateFolder, findUnit: () => undefined, log: () => undefined });
    const agent = {
      ...service('files', { device: '-L data', directory: '/no-such/data/', ...parameters }, 'Filesystem'),
      effect: 1,
      action,
      listsParts: true,
      // The disk is tested once.
      ...(action === 'stop' && { stopsService: true, timeLeftMs: 0, spares: { folders, services: [] } }),
    };
    await parts.beforeAgent(agent);
    parts.runAgent(agent, () => {
      mounts = tableAfter;
    });
    return new Promise(resolve => parts.passEvent({ kind: 'exited', effect: 1, status }, resolve));
  };
}

test('a stop leaves a disk that the kernel still uses', OPTIONS, async context => {
  const act = setUp(context, formatMount('data'));
  assert.deepEqual((await act('stop', '')).parts, IN_USE);
  assert.deepEqual((await act('stop', '')).parts, IN_USE, 'the next executor has the record');
});

test('a disk that a probe has found is tested after an unmount by hand', OPTIONS, async context => {
  const act = setUp(context, '');
  await act('monitor', formatMount('data'));
  assert.partialDeepStrictEqual(await act('monitor', '', { status: 7 }), { parts: IN_USE, holdsDisk: true });
});

for (const [subject, table, parameters] of [
  ['a device that this host has not mounted', ''],
  ['another error than EBUSY', formatMount('data'), { error: 'ENXIO' }],
  ['a bind mount', formatMount('data'), { options: 'bind' }],
  ['a read-only mount', formatMount('data'), { options: 'ro' }],
  ['a cluster file system', formatMount('data', { type: 'gfs2' })],
  ['a network file system', formatMount('data', { number: '0:4000', type: 'nfs4' })],
])
  test(`${subject} fails no stop`, OPTIONS, async context => {
    assert.deepEqual((await setUp(context, table, parameters)('stop', '')).parts, []);
  });

test('of two subvolumes, only the last stop tests the disk', OPTIONS, async context => {
  const [data, logs] = ['data', 'logs'].map(name =>
    formatMount(name, { number: '0:4000', type: 'btrfs', root: `/${name}` }),
  );
  const act = setUp(context, data + logs);
  assert.deepEqual((await act('stop', logs)).parts, []);

  await act('start', data);
  assert.deepEqual((await act('stop', '')).parts, IN_USE);
});

test('a second mount on the host fails the stop, unless a resource has it', OPTIONS, async context => {
  const second = formatMount('second');
  const act = setUp(context, formatMount('data') + second);
  assert.deepEqual((await act('stop', second)).parts, ['mount /no-such/second']);
  assert.deepEqual((await act('stop', second, { folders: ['/no-such/second'] })).parts, []);
});
