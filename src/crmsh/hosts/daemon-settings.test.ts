import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { findKeyPath } from './daemon-settings.ts';

/** The path for a file in which `K` stands for the variable. */
const FILES = [
  ['K=/a\r\n', '/a'],
  ['\t K = /a b \t', '/a b'],
  ['K=/old\rK="/a b" \r\n#K=/c\n;K=/d\n', '/a b'],
  ["K='/a\\b'", '/a\\b'],
  ["K=/bob's\\ key", "/bob's key"],
  ['K=/a # note', '/a # note'],
  ['K="/a" # note', '/a# note'],
  ['K=/a\nexport K=/b\nKK=/c', '/a'],
  ['K=', '/etc/pacemaker/authkey'],
  ['', '/etc/pacemaker/authkey'],
];

test('the path of the key is read as systemd reads it', () => {
  for (const [text, path] of FILES)
    assert.equal(findKeyPath(parseEnvironmentFile(text.replaceAll('K', 'PCMK_authkey_location'))), path);
});
