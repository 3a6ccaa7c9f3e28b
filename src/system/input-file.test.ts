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

test('the encoding is that of the byte order mark or of the XML declaration, or else UTF-8', () => {
  assert.equal(describe(Buffer.from(TEXT)), TEXT);
  assert.equal(describe(Buffer.from(`\ufeff${TEXT}`)), TEXT);
  assert.equal(describe(utf16(`\ufeff${TEXT}`)), TEXT);
  assert.equal(describe(utf16(`\ufeff${TEXT}`).swap16()), TEXT);
  for (const name of ['ISO-8859-1', 'iso8859-1', 'ISO_8859-1', 'latin1', 'Latin-1'])
    assert.equal(describe(Buffer.from(declare(name), 'latin1')), declare(name));
  assert.equal(
    describe(Buffer.from(declare('windows-1252', '\x80'), 'latin1')),
    declare('windows-1252', '€'),
  );
  assert.equal(describe(Buffer.from(declare('ISO-8859-15', '\xa4'), 'latin1')), declare('ISO-8859-15', '€'));
  for (const name of ['UTF-16', 'US-ASCII'])
    assert.equal(describe(Buffer.from(declare(name))), declare(name));
  assert.equal(describe(Buffer.from(`\ufeff${declare('ISO-8859-1')}`)), declare('ISO-8859-1'));
});

test('an invalid byte and an unknown encoding are refused with the cause', () => {
  assert.equal(describe(Buffer.from(TEXT, 'latin1')), '0: not valid UTF-8; save the text as UTF-8');
  assert.match(describe(Buffer.from('a\r\nb\xc3', 'latin1')), /not valid UTF-8/);
  assert.match(describe(utf16('\ufeffa\n\n\ud800b')), /not valid UTF-16LE/);
  assert.match(describe(Buffer.from(declare('EBCDIC'))), /the encoding EBCDIC is not supported/);
  assert.equal(describe(Buffer.from('\ufffd')), '\ufffd');
});

test('UTF-32, and UTF-16 without a byte order mark, are refused with the cause', () => {
  const utf32 = Buffer.from([0xff, 0xfe, 0, 0, 60, 0, 0, 0]);
  for (const bytes of [utf32, utf16('<cib/>'), utf16('<cib/>').swap16()])
    assert.match(describe(bytes), /UTF-32 or in UTF-16 without a byte order mark/);
});

test('gzip data are decompressed up to the limit', () => {
  assert.equal(describe(gzipSync(utf16(`\ufeff${TEXT}`))), TEXT);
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
