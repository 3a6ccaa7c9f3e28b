import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join, parse } from 'node:path';
import { test } from 'node:test';
import { instant } from '../../core/base/time.ts';
import { attribute, element } from '../../core/xml/element.ts';
import { readXmlFile } from '../../system/input-file.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { InputSeries } from './input-series.ts';
import { InputFormatter } from './input-text.ts';

const cib = (epoch: number) => element('cib', { epoch, num_updates: 0, admin_epoch: 0 });

/** Returns a function that saves an input, and resolves with the stem of its file. */
function openSeries(folder: string) {
  const [formatter, series] = [new InputFormatter(), new InputSeries(folder)];
  return async (epoch: number, problems: readonly string[] = [], options = {}) => {
    const text = formatter.format({
      cib: cib(epoch),
      now: instant(90_000),
      problems,
      options: new Map(Object.entries(options)),
    });
    return text && parse(await series.save(text)).name;
  };
}

const inFolder = body =>
  withTemporaryFolder(parent => body(join(parent, 'pengine'), openSeries(join(parent, 'pengine'))));

const readInput = (path: string): string =>
  path.endsWith('.bz2')
    ? spawnSync('bzip2', ['-dc', path], { encoding: 'utf8' }).stdout
    : readFileSync(path, 'utf8');

test('inputs are saved by severity, with their execution date', () =>
  inFolder(async (folder, save) => {
    assert.equal(await save(1), 'pe-input-0');
    assert.equal(await save(2), 'pe-input-1');
    assert.equal(await save(2), 'pe-input-1', 'an unchanged CIB is not saved again');
    assert.equal(await save(3, ['warning: unclean']), 'pe-warn-0');
    assert.equal(await save(4, ['warning: one', 'error: another']), 'pe-error-0');
    const [first = ''] = readdirSync(folder).filter(name => name.startsWith('pe-input-0'));
    assert.match(readInput(join(folder, first)), /<cib epoch="1" .*execution-date="90"\/>/);
  }));

test('a series restarts at its maximum and continues after a restart of the daemon', () =>
  inFolder(async (folder, save) => {
    const two = { 'pe-input-series-max': '2' };
    assert.deepEqual(await Promise.all([1, 2, 3, 4].map(epoch => save(epoch, [], two))), [
      'pe-input-0',
      'pe-input-1',
      'pe-input-0',
      'pe-input-1',
    ]);
    assert.equal(readdirSync(folder).length, 3, 'two inputs and the next number');
    assert.equal(await openSeries(folder)(9), 'pe-input-2');
    assert.equal(
      await save(5, [], { 'pe-input-series-max': '0' }),
      undefined,
      'a maximum of 0 disables the series',
    );
  }));

test('an input of more than a megabyte has gzip, and replaces a small one with its number', () =>
  inFolder(async (folder, save) => {
    const large = 'x'.repeat(2 ** 20);
    const one = { 'pe-input-series-max': '1' };
    await save(1, [], one);
    await save(large, [], one);
    assert.deepEqual(readdirSync(folder).sort(), ['pe-input-0.gz', 'pe-input.last']);
    const input = readXmlFile(join(folder, 'pe-input-0.gz'));
    assert.equal(input.ok && attribute(input.root, 'epoch'), large);

    await save(2, [], one);
    assert.ok(!readdirSync(folder).includes('pe-input-0.gz'));
  }));
