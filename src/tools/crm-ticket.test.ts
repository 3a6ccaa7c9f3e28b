import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runToolOnCib } from '../../test/support/data/run-tool-on-cib.ts';
import { tool } from './crm-ticket.ts';

const TICKETS =
  '<ticket_state id="A" granted="true" last-granted="1600000000" owner="x"/><ticket_state id="B" standby="true"/>';

const CIB = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="1"><configuration><crm_config/><nodes/>
  <resources><primitive id="r" class="ocf" provider="pacemaker" type="Dummy"/></resources>
  <constraints><rsc_ticket id="c" rsc="r" ticket="C"/></constraints></configuration>
  <status><tickets>${TICKETS}</tickets></status></cib>`;

const runTool = (...args: readonly string[]) => runToolOnCib(tool, CIB, ...args);

const readStates = (cib: string): readonly string[] => cib.match(/(?<=<ticket_state id=)[^/>]*/g) ?? [];

test('lists tickets, also those that only a constraint mentions', async () => {
  const info = await runTool('--info');
  assert.equal(
    info.out,
    'A\tgranted last-granted="Sun Sep 13 12:26:40 2020"\nB\trevoked [standby]\nC\trevoked\n',
  );
  const details = await runTool('--details', '-t', 'A');
  assert.equal(details.out, 'A\tgranted\t(granted=true, last-granted=Sun Sep 13 12:26:40 2020, owner=x)\n');
  assert.equal((await runTool('--raw')).out, 'A\nB\nC\n');
});

test('grant and revoke need --force and name the alternative', async () => {
  for (const option of ['--grant', '--revoke', '--delete-attr=granted', '--set-attr=granted']) {
    const { exit, err, cib } = await runTool(
      '-t',
      'A',
      option,
      ...(option.includes('set') ? ['-v', 'no'] : []),
    );
    assert.equal(exit, 'unsafe');
    assert.match(err, /specify --force/);
    assert.equal(cib, CIB);
  }
  const { exit, cib } = await runTool('-t', 'B', '--grant', '--force');
  assert.equal(exit, 'ok');
  assert.match(readStates(cib)[1] as string, /^"B" standby="true" granted="true" last-granted="\d{10}"$/);
});

test('sets and deletes attributes in one call', async () => {
  const { cib } = await runTool(
    '-t',
    'A',
    '-S',
    'term',
    '-v',
    '9',
    '-v',
    '8',
    '-S',
    'site',
    '-D',
    'owner',
    '-s',
  );
  assert.equal(
    readStates(cib)[0],
    '"A" granted="true" last-granted="1600000000" term="9" site="8" standby="true"',
  );
});

test('a ticket that is granted can only be deleted with --force', async () => {
  assert.equal((await runTool('-t', 'A', '--cleanup')).exit, 'insufficient-privileges');
  assert.deepEqual(readStates((await runTool('-t', 'A', '--cleanup', '--force')).cib), [
    '"B" standby="true"',
  ]);
  assert.equal((await runTool('-t', 'X', '--cleanup')).err, "crm_ticket: No such ticket 'X'\n");
});

test('incomplete requests are usage errors', async () => {
  for (const args of [[], ['-g'], ['-t', 'A'], ['-t', 'A', '-S', 'x'], ['-t', 'A', '-g', '-v', 'x']])
    assert.equal((await runTool(...args)).exit, 'usage', args.join(' '));
});
