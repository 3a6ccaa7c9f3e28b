import assert from 'node:assert/strict';
import { test } from 'node:test';
import { attribute, element, type XmlElement } from '../../xml/element.ts';
import { loadCibFolder } from './load.ts';
import { type FileStep, type FolderState, planStore } from './store.ts';

interface Disk {
  /** Contents by file name. */
  readonly files: ReadonlyMap<string, string>;
}

const EMPTY: Disk = { files: new Map() };

function perform(files: Map<string, string>, step: FileStep): void {
  switch (step.kind) {
    case 'write':
    case 'write-unsynced':
      files.set(step.file, step.text);
      break;
    case 'link':
      files.set(step.to, files.get(step.from) ?? assert.fail(`${step.from} does not exist`));
      break;
    case 'rename':
      files.set(step.to, files.get(step.from) ?? assert.fail(`${step.from} does not exist`));
      files.delete(step.from);
      break;
    case 'move-aside':
      files.set(step.folder, '');
      perform(files, { kind: 'rename', from: step.file, to: `${step.folder}/${step.file}` });
      break;
    default:
      break;
  }
}

const performAll = ({ files }: Disk, steps: readonly FileStep[]): Disk => {
  const changedFiles = new Map(files);
  for (const step of steps) perform(changedFiles, step);
  return { files: changedFiles };
};

/**
 * Yields every state of the disk that is possible after a power failure. An interrupted write leaves part of its text.
 * Of the file names that changed after the last sync of the folder, any subset can be on disk.
 */
function* possibleDisksAfterPowerCut(
  initialDisk: Disk,
  steps: readonly FileStep[],
  truncatedLengths: (text: string) => Iterable<number>,
): Generator<Disk> {
  for (let i = 0; i <= steps.length; i += 1) {
    const lastSync = steps.slice(0, i).findLastIndex(({ kind }) => kind === 'sync-folder');
    const durable = performAll(initialDisk, steps.slice(0, lastSync + 1));
    const pendingSteps = steps.slice(lastSync + 1, i);
    for (const completedSteps of subsetsOfNameChanges(pendingSteps))
      yield performAll(durable, completedSteps);
    const step = steps[i];
    if (step?.kind !== 'write') continue;
    for (const length of truncatedLengths(step.text)) {
      yield performAll(durable, [...pendingSteps, { ...step, text: step.text.slice(0, length) }]);
    }
  }
}

function* subsetsOfNameChanges(steps: readonly FileStep[]): Generator<readonly FileStep[]> {
  const isWrite = ({ kind }: FileStep): boolean => kind === 'write' || kind === 'write-unsynced';
  const writes = steps.filter(isWrite);
  const names = steps.filter(step => !isWrite(step));
  for (let mask = 0; mask < 2 ** names.length; mask += 1) {
    yield [...writes, ...names.filter((_, index) => (mask >> index) & 1)];
  }
}

const document = (epoch: number): XmlElement =>
  element('cib', { epoch, admin_epoch: 0, num_updates: 0 }, [
    element('configuration', {}, [element('node', { id: `n${epoch}`, uname: "it's <a> & b" })]),
  ]);

const loadedEpoch = (disk: Disk): string =>
  attribute(loadCibFolder(disk.files).cib ?? element('none'), 'epoch') ?? 'none';

interface Stored {
  readonly disk: Disk;
  readonly folder: FolderState;
}

const store = ({ disk, folder }: Stored, epoch: number): Stored => {
  const { steps, folderAfter } = planStore(document(epoch), { term: 1, writes: epoch }, folder);
  return { disk: performAll(disk, steps), folder: folderAfter };
};

test('a tentative term is loaded with the previous one', () => {
  const lineage = { term: 9, writes: 1, previous: { term: 4, writes: 20 } };
  const { steps } = planStore(document(1), lineage, { hasLive: false, nextBackup: 0 });
  assert.deepEqual(loadCibFolder(performAll(EMPTY, steps).files).lineage, lineage);
});

test('a stored CIB is loaded with its lineage', () => {
  const { disk } = store({ disk: EMPTY, folder: { hasLive: false, nextBackup: 0 } }, 3);
  const loaded = loadCibFolder(disk.files);
  assert.deepEqual(loaded.lineage, { term: 1, writes: 3 });
  assert.equal(loadedEpoch(disk), '3');
  assert.deepEqual(loaded.problems, []);
});

test('an empty folder is not reported as a problem', () => {
  assert.deepEqual(loadCibFolder(EMPTY.files).problems, []);
});

test('the folder keeps 100 backups; the next one replaces the oldest', () => {
  let stored: Stored = { disk: EMPTY, folder: loadCibFolder(EMPTY.files).folder };
  for (let epoch = 1; epoch <= 105; epoch += 1) stored = store(stored, epoch);
  const { files } = stored.disk;
  assert.equal([...files.keys()].filter(name => name.endsWith('.raw')).length, 100);
  assert.equal(files.get('cib.last'), '4');
  assert.match(files.get('cib-3.raw') ?? '', /epoch="104"/);
  assert.deepEqual(loadCibFolder(files).folder, { hasLive: true, nextBackup: 4 });
});

for (const [problem, damage] of [
  ['manually edited', (text: string) => text.replace('n9', 'n8')],
  ['truncated', (text: string) => text.slice(0, 40)],
  ['empty', () => ''],
] as const) {
  test(`if cib.xml is ${problem}, it is moved away and the newest valid backup is loaded`, () => {
    let stored: Stored = { disk: EMPTY, folder: { hasLive: false, nextBackup: 98 } };
    for (let epoch = 5; epoch <= 9; epoch += 1) stored = store(stored, epoch);
    const files = new Map(stored.disk.files);
    files.set('cib.xml', damage(files.get('cib.xml') ?? ''));
    const loaded = loadCibFolder(files);
    assert.equal(loadedEpoch({ files }), '8');
    assert.match(loaded.problems[0] ?? '', /^cib\.xml .*; using cib-1\.raw$/);
    const repaired = performAll({ files }, loaded.repairs);
    assert.ok(repaired.files.has('cib.auto.1/cib.xml') && !repaired.files.has('cib.xml'));
    assert.equal(loadedEpoch(repaired), '8');
    assert.equal(loadedEpoch(store({ disk: repaired, folder: loaded.folder }, 10).disk), '10');
  });
}

/** The steps as they are found after a power failure: only a share of each unsynced file has reached the disk. */
const truncateUnsynced = (steps: readonly FileStep[], share: number): readonly FileStep[] =>
  steps.map(step =>
    step.kind === 'write-unsynced' ? { ...step, text: step.text.slice(0, share * step.text.length) } : step,
  );

for (const [extent, share] of [
  ['completely', 1],
  ['partly', 0.5],
  ['not', 0],
] as const) {
  test(`after a power failure, the old or the new CIB is loaded; unsynced files were ${extent} written`, () =>
    checkPowerFailures(share));
}

function checkPowerFailures(share: number): void {
  let stored: Stored = { disk: EMPTY, folder: { hasLive: false, nextBackup: 99 } };
  for (let epoch = 1; epoch <= 3; epoch += 1) stored = store(stored, epoch);
  const plan = planStore(document(4), { term: 1, writes: 4 }, stored.folder);
  const steps = truncateUnsynced(plan.steps, share);
  const epochs = new Set<string>();
  for (const disk of possibleDisksAfterPowerCut(stored.disk, steps, text => Array(text.length).keys())) {
    const epoch = loadedEpoch(disk);
    epochs.add(epoch);
    assert.ok(epoch === '3' || epoch === '4', `loaded epoch ${epoch}`);
    const loaded = loadCibFolder(disk.files);
    const repaired = performAll(disk, loaded.repairs);
    const next = store({ disk: repaired, folder: loaded.folder }, 5);
    assert.equal(loadedEpoch(next.disk), '5', 'the next write succeeds');
  }
  assert.deepEqual([...epochs].sort(), ['3', '4']);
  assert.equal(loadedEpoch(performAll(stored.disk, steps)), '4');
}

test('a CIB file written by Pacemaker is loaded if its digest is correct', () => {
  const text = `<cib epoch="4" num_updates="0" admin_epoch="0">
  <configuration><a x="it's"/></configuration>
</cib>
`;
  const files = new Map([
    ['cib.xml', text],
    ['cib.xml.sig', 'fc630c228b3153905347713c53e157a4'],
  ]);
  assert.equal(loadedEpoch({ files }), '4');
  files.set('cib.xml.sig', 'fc630c228b3153905347713c53e157a5');
  assert.equal(loadedEpoch({ files }), 'none');
});

test('a CIB file without a digest is loaded, and the next write succeeds', () => {
  const files = new Map([['cib.xml', '<cib epoch="4" num_updates="0" admin_epoch="0"/>']]);
  const loaded = loadCibFolder(files);
  assert.equal(loadedEpoch({ files }), '4');
  assert.match(loaded.problems.join(), /^cib\.xml\.sig is missing; /);
  const repaired = performAll({ files }, loaded.repairs);
  const next = store({ disk: repaired, folder: loaded.folder }, 5);
  assert.equal(loadedEpoch(next.disk), '5');
  assert.match(next.disk.files.get('cib-0.raw') ?? '', /epoch="4"/);
});

test('the status section of a cib.xml is not loaded, and the repaired signature fits the whole file', () => {
  const text = `<cib epoch="7"><configuration/>
    <status><tickets><ticket_state id="site" granted="true"/></tickets></status></cib>`;
  const disk = { files: new Map([['cib.xml', text]]) };
  const { cib, repairs } = loadCibFolder(disk.files);
  assert.deepEqual(cib?.children[1], element('status'));
  const again = loadCibFolder(performAll(disk, repairs).files);
  assert.deepEqual([again.cib, again.problems], [cib, []]);
});

test('a configuration that is stored again for its lineage takes no further backup', () => {
  let [disk, folder] = [EMPTY, { hasLive: false, nextBackup: 98 }];
  for (const cib of [1, 2, 3].map(document)) {
    for (const writes of [1, 2, 3]) {
      const { steps, folderAfter } = planStore(cib, { term: 1, writes }, folder);
      [disk, folder] = [performAll(disk, steps), folderAfter];
    }
  }
  const backups = [...disk.files].filter(([name]) => name.endsWith('.raw'));
  assert.deepEqual(
    backups.map(([name, text]) => `${name} ${/ epoch="(\d+)"/.exec(text)?.[1]}`),
    ['cib-98.raw 1', 'cib-99.raw 2', 'cib-0.raw 3'],
  );
  assert.equal(disk.files.get('cib.last'), '1');
});
