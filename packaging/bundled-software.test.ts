import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import lockFile from '../package-lock.json' with { type: 'json' };
import { formatSbom, listBundledProvides, NODE_PACKAGE } from './bundled-software.ts';

const skip = spawnSync('cc', ['--version']).status !== 0 && 'there is no C compiler';
const LIBRARY = 'node_modules/@noble/hashes';
const { version } = lockFile.packages[LIBRARY];

test('the lock file has one Node.js for both processors, and a hash but no registry for each package', () => {
  for (const processor of ['x64', 'arm64'])
    assert.equal(lockFile.packages[`node_modules/node-linux-${processor}`].version, process.versions.node);
  for (const [folder, entry] of Object.entries(lockFile.packages).slice(1))
    assert.ok('integrity' in entry && !('resolved' in entry), folder);
});

test('the SBOM names Node.js with its hash, its OpenSSL, the C library and the libraries from npm', {
  skip,
}, () => {
  const release = { name: 'pacemaker-ts-remote', version: '1.2.3', date: new Date(0) };
  const text = formatSbom(release, [LIBRARY]);
  const { metadata, components } = JSON.parse(text);
  const find = (name: string) => components.find(component => component.name === name);
  assert.deepEqual([metadata.component.name, metadata.component.version], [release.name, release.version]);
  const digest = Buffer.from(find(`node-linux-${process.arch}`).hashes[0].content, 'hex');
  assert.equal(`sha512-${digest.toString('base64')}`, lockFile.packages[NODE_PACKAGE].integrity);
  assert.equal(find('openssl').cpe, `cpe:2.3:a:openssl:openssl:${process.versions.openssl}:*:*:*:*:*:*:*`);
  assert.match(find('glibc').version, /^2\.\d+$/);
  assert.equal(find('hashes').purl, `pkg:npm/%40noble/hashes@${version}`);
  assert.equal(formatSbom(release, [LIBRARY]), text);
});

test('the .rpm declares the same software, with versions that rpm accepts', { skip }, () => {
  const provides = listBundledProvides([LIBRARY]);
  assert.ok(provides.includes(`bundled(nodejs) = ${process.versions.node}`));
  assert.ok(provides.includes(`bundled(npm(@noble/hashes)) = ${version}`));
  for (const line of provides) assert.match(line, / = \d[\w.~]*$/);
});

test('both lists name libxml2 if a package has it as WebAssembly', { skip }, () => {
  const folders = ['node_modules/libxml2-wasm'];
  assert.ok(listBundledProvides(folders).includes('bundled(libxml2)'));
  assert.match(formatSbom({ name: 'a', version: '1', date: new Date(0) }, folders), /"name": "libxml2"/);
});
