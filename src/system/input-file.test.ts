import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { readInputFile, unpackInBackground, unpackInput, writeCibFile } from './input-file.ts';
import { withTemporaryFolder } from './temporary-folder.ts';

const TEXT = '<cib>\n<a value="Größe"/>\n</cib>\n';
const declare = (encoding: string, text = TEXT) => `<?xml version="1.0" encoding='${encoding}'?>\n${text}`;
const utf16 = (text: string) => Buffer.from(text, 'utf16le');
const bzip2 = (text: string) => spawnSync('bzip2', { input: text }).stdout;
const needsBzip2 = {
  skip: bzip2('') === undefined || bzip2('') === null ? 'the program bzip2 is not installed' : false,
};

function describe(bytes: Uint8Array, maxBytes?: number): string {
  const input = unpackInput(bytes, maxBytes);
  return input.ok ? input.text : `${input.line}: ${input.message}`;
}

test('the encoding is that of the byte order mark, the first character or the XML declaration', () => {
  for (const mark of ['', '\ufeff']) {
    assert.equal(describe(Buffer.from(mark + TEXT)), TEXT);
    assert.equal(describe(utf16(mark + TEXT)), TEXT);
    assert.equal(describe(utf16(mark + TEXT).swap16()), TEXT);
  }
  assert.equal(describe(Buffer.from(declare('ISO-8859-1'), 'latin1')), declare('ISO-8859-1'));
  assert.equal(
    describe(Buffer.from(declare('windows-1252', '\x80'), 'latin1')),
    declare('windows-1252', '€'),
  );
  assert.equal(describe(Buffer.from(declare('ISO-8859-15', '\xa4'), 'latin1')), declare('ISO-8859-15', '€'));
  assert.equal(describe(Buffer.from(declare('UTF-16'))), declare('UTF-16'));
  assert.equal(describe(Buffer.from(`\ufeff${declare('ISO-8859-1')}`)), declare('ISO-8859-1'));
});

test('an invalid byte is refused with its line and column', () => {
  assert.match(describe(Buffer.from(TEXT, 'latin1')), /^2: column 13 is not valid UTF-8/);
  assert.match(describe(Buffer.from('a\r\nb\xc3', 'latin1')), /^2: column 2 is not valid UTF-8/);
  assert.match(describe(utf16('a\n\n\ud800b')), /^3: column 1 is not valid UTF-16LE/);
  assert.match(describe(Buffer.from(declare('EBCDIC'))), /^1: the encoding EBCDIC is not supported/);
  assert.match(describe(Buffer.from([0xff, 0xfe, 0, 0, 60, 0, 0, 0])), /UTF-32 is not supported/);
  assert.equal(describe(Buffer.from('\ufffd')), '\ufffd');
});

test('gzip data are decompressed up to the limit', () => {
  assert.equal(describe(gzipSync(utf16(TEXT))), TEXT);
  assert.match(describe(gzipSync(TEXT).subarray(0, 20)), /gzip data are damaged/);
  assert.match(describe(gzipSync(' '.repeat(2 ** 21)), 2 ** 20), /limit of 1 MiB after decompression/);
});

test('bzip2 data are decompressed up to the limit, also several streams', needsBzip2, () => {
  assert.equal(describe(Buffer.concat([bzip2(TEXT), bzip2('more')])), `${TEXT}more`);
  assert.match(describe(bzip2(TEXT).subarray(0, 20)), /bzip2 data are damaged/);
  assert.match(describe(bzip2(' '.repeat(2 ** 21)), 2 ** 20), /limit of 1 MiB after decompression/);
});

test('a CIB file stays compressed', needsBzip2, () =>
  withTemporaryFolder(async folder => {
    for (const [name, start] of [
      ['a.xml', '<cib'],
      ['a.bz2', 'BZh'],
      ['a.gz', '\x1f\x8b'],
    ]) {
      const path = join(folder, name);
      writeCibFile(path, TEXT);
      assert.ok(readFileSync(path, 'latin1').startsWith(start), name);
      assert.deepEqual(readInputFile(path), { ok: true, text: TEXT });
    }
  }),
);

test('a file above the limit, an endless device and a folder are refused', () =>
  withTemporaryFolder(async folder => {
    const path = join(folder, 'large.xml');
    writeFileSync(path, '');
    truncateSync(path, 2 ** 36);
    const tooLarge = { ok: false, line: 0, message: 'larger than the limit of 128 MiB' };
    assert.deepEqual(readInputFile(path), tooLarge);
    assert.deepEqual(readInputFile('/dev/zero'), tooLarge);
    assert.deepEqual(readInputFile(folder), {
      ok: false,
      line: 0,
      message: 'is a directory',
      code: 'EISDIR',
    });
  }));

test('a daemon gets the same results from bzip2 as a tool', needsBzip2, async () => {
  for (const bytes of [bzip2(TEXT), bzip2(TEXT).subarray(0, 20), bzip2(' '.repeat(2 ** 21))])
    assert.deepEqual(await unpackInBackground(bytes, 2 ** 20), unpackInput(bytes, 2 ** 20));
});
