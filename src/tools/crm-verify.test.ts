import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-verify.ts';

const createCib = ({ schema = 'pacemaker-3.9', option = 'stonith-enabled', constraints = '' }): string =>
  `<cib validate-with="${schema}" have-quorum="1" admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="s"><nvpair id="s-f" name="${option}" value="false"/></cluster_property_set></crm_config>
  <nodes/><resources/><constraints>${constraints}</constraints></configuration><status/></cib>`;

test('no messages for a valid configuration, even with an older schema and its older option names', async () => {
  for (const document of [createCib({}), createCib({ schema: 'pacemaker-1.2', option: 'stonith_enabled' })]) {
    const { exit, out, err } = await runToolOnCib(tool, document, '-L', '-V');
    assert.deepEqual([exit, out, err], ['ok', '', '']);
  }
});

test('a schema error names the element', async () => {
  const { exit, err } = await runToolOnCib(tool, createCib({ constraints: '<foo/>' }), '-L');
  assert.equal(exit, 'no-input');
  assert.match(err, /^element foo: Relax-NG validity error : .*foo/);
});

test('a schema error is not blamed on the valid resource before it', async () => {
  const resources =
    '<resources><primitive id="a" class="lsb" type="x"/>\n<primitive id="b" class="lsb"/></resources>';
  const { err } = await runToolOnCib(tool, '', '-X', createCib({}).replace('<resources/>', resources));
  assert.deepEqual([...new Set(err.match(/line \d+/g))], ['line 4']);
});

test('a syntax error has its line', async () => {
  assert.match((await runToolOnCib(tool, '', '-X', '<cib>\n<a></cib>')).err, /^input string, line 2: /);
});

test('-V names an interval that the cluster cannot read, without an effect on the exit status', async () => {
  const resources =
    '<resources><primitive id="a" class="lsb" type="x"><operations><op id="m" name="monitor" interval="1h30m"/></operations></primitive></resources>';
  const { exit, err } = await runToolOnCib(
    tool,
    createCib({}).replace('<resources/>', resources),
    '-L',
    '-V',
  );
  assert.equal(exit, 'ok');
  assert.match(err, /^warning: op m: interval="1h30m" is not a duration/);
});
