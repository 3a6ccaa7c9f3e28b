import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { formatXml } from '../src/core/xml/format.ts';
import { createCib } from '../src/playground/example.ts';
import { createTestFolder } from '../test/support/hosts/test-folder.ts';

const UNITS = `primitive wiki systemd:wiki
primitive ip ocf:heartbeat:IPaddr2
primitive shop service:shop
group site ip shop
primitive declared systemd:declared meta self-heal=true
primitive refused systemd:refused meta self-heal=false
primitive member systemd:member
group declared-group member meta self-heal=true
primitive copy systemd:copy
clone copies copy
`;

function runNotice(context, configuration) {
  const folder = createTestFolder(context);
  mkdirSync(`${folder}/cib`);
  if (configuration !== undefined)
    writeFileSync(`${folder}/cib/cib.xml`, formatXml(createCib(configuration)));
  return execFileSync(`${import.meta.dirname}/../bin/launch`, ['upgrade-notice'], {
    env: { ...process.env, PCMK_node_folder: folder },
    encoding: 'utf8',
  });
}

test('the notice lists each undeclared unit outside of clones, with both choices', context => {
  const notice = runNotice(context, `${UNITS}rsc_defaults self-heal=true`);
  assert.deepEqual(notice.match(/(?<=^ {2})\S+$/gm).sort(), ['shop', 'wiki']);
  assert.match(notice, /set self-heal true\n.*location constraint/);
});

test('there is no notice without the default of self-heal, or without a CIB', context => {
  assert.equal(runNotice(context, UNITS), '');
  assert.equal(runNotice(context, undefined), '');
});
