import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-master.ts';

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="1"><configuration><crm_config/>
<nodes><node id="1" uname="a"/></nodes><resources/><constraints/></configuration>
<status><node_state id="1" uname="a"/></status></cib>`;

test('the score is a permanent attribute unless the lifetime says otherwise', async () => {
  const permanent = await runToolOnCib(tool, CIB, '-r', 'db', '-N', 'a', '-v', '10');
  assert.match(
    permanent.cib,
    /<node id="1" uname="a">\s*<instance_attributes.*\s*<nvpair .*name="master-db" value="10"/,
  );
  const transient = await runToolOnCib(tool, CIB, '-r', 'db', '-N', 'a', '-v', '10', '-l', 'reboot');
  assert.match(
    transient.cib,
    /<transient_attributes .*\s*<instance_attributes .*\s*<nvpair .*name="master-db"/,
  );
  assert.equal((await runToolOnCib(tool, permanent.cib, '-r', 'db', '-N', 'a', '-G', '-Q')).out, '10\n');
});

test('a call without a resource is refused', async () => {
  const { exit, err } = await runToolOnCib(tool, CIB, '-N', 'a', '-G');
  assert.deepEqual([exit, err], ['error', 'error: No resource specified\n']);
});
