import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../core/base/random.ts';
import { element } from '../../core/xml/element.ts';
import { Disk } from './disk.ts';

const storedCib = (epoch: number) => ({
  cib: element('cib', { epoch }),
  lineage: { term: epoch, writes: 0 },
});

test('a crash keeps finished writes and the first of the pending writes', () => {
  const epochs = new Set<number>();
  for (let seed = 0; seed < 100; seed += 1) {
    const disk = new Disk(storedCib(0).cib);
    disk.startWrite(1, storedCib(1));
    assert.equal(disk.finishWrite(1), 'durable');
    disk.startWrite(2, storedCib(2));
    disk.startWrite(3, storedCib(3));
    disk.interrupt(new Random(seed));
    assert.equal(disk.finishWrite(2), 'interrupted');
    const { cib: read } = disk.read();
    epochs.add(Number(read?.attributes[1]));
  }
  assert.deepEqual([...epochs].sort(), [1, 2, 3]);
});

test('a torn file is reported once, and the last durable CIB is used', () => {
  let torn = 0;
  for (let seed = 0; seed < 100; seed += 1) {
    const disk = new Disk(storedCib(1).cib);
    disk.startWrite(2, storedCib(2));
    disk.interrupt(new Random(seed));
    if (disk.read().problems.length > 0) {
      torn += 1;
      assert.deepEqual(disk.read(), { cib: storedCib(1).cib, problems: [] });
    }
  }
  assert.ok(torn > 10);
});

test('an erased disk has no CIB', () => {
  const disk = new Disk(storedCib(1).cib);
  disk.replace(undefined);
  assert.equal(disk.read().cib, undefined);
});

test('a full disk keeps its content, also in a crash', () => {
  for (let seed = 0; seed < 20; seed += 1) {
    const disk = new Disk(storedCib(1).cib);
    disk.fail('ENOSPC');
    disk.startWrite(2, storedCib(2));
    assert.equal(disk.finishWrite(2), 'ENOSPC');
    disk.startWrite(3, storedCib(3));
    disk.interrupt(new Random(seed));
    assert.deepEqual(disk.read().cib, storedCib(1).cib);
  }
});
