import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { needsLinux } from '../../../test/support/hosts/needs-linux.ts';
import { parseEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { FIND_KEY } from '../hosts/scripts/remote.ts';

/** The value that systemd gives to the variable `K`. */
const FILES = [
  ['K=/a\r\n', '/a'],
  ['\t K = /a b \t', '/a b'],
  ['K=/old\rK="/a b" \r\n#K=/c\n;K=/d\n', '/a b'],
  ["K='/a\\b'", '/a\\b'],
  ["K=/bob's\\ key", "/bob's key"],
  ['K=/a # note', '/a # note'],
  ['K="/a" # note', '/a# note'],
  ['K=/a\nexport K=/b\nKK=/c', '/a'],
];

test('the path of the key and the settings of sbd are read as systemd reads them', { skip: needsLinux }, () =>
  withTemporaryFolder(async folder => {
    const script = `${FIND_KEY.replaceAll(/\/etc\/(default|sysconfig)\//g, `${folder}/$1-`)}\nprintf %s "$key"`;
    for (const [text, value] of FILES) {
      writeFileSync(`${folder}/default-pacemaker`, text.replaceAll('K', 'PCMK_authkey_location'));
      assert.equal(execFileSync('sh', ['-ec', script], { encoding: 'utf8' }), value);
      assert.equal(parseEnvironmentFile(text).K, value);
    }
  }),
);
