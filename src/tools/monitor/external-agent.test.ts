import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseXml } from '../../core/xml/parse.ts';
import { ExternalAgent } from './external-agent.ts';

const createRecord = (
  id: string,
  task: string,
  call: number,
  [expected, actual]: readonly [number, number],
): string =>
  `<lrm_rsc_op id="${id}" operation="${task}" operation_key="r_${task}_0" call-id="${call}" rc-code="${actual}"
    op-status="0" interval="0" transition-key="1:2:${expected}:x" transition-magic="0:${actual};1:2:${expected}:x"/>`;

function createCib(...records: readonly string[]) {
  const parsed = parseXml(`<cib><status><node_state id="1" uname="a"><lrm id="1"><lrm_resources>
    <lrm_resource id="r">${records.join('')}</lrm_resource></lrm_resources></lrm></node_state></status></cib>`);
  assert.ok(parsed.ok);
  return parsed.root;
}

test('the program is run for each new result, with the expected exit status', () => {
  const calls: Readonly<Record<string, string>>[] = [];
  const agent = new ExternalAgent({
    recipient: 'me',
    startProgram: variables => void calls.push(variables),
  });
  const started = createRecord('r_last_0', 'start', 2, [0, 0]);
  agent.handleCib(createCib(createRecord('r_last_0', 'monitor', 1, [7, 7])));
  agent.handleCib(createCib(started));
  agent.handleCib(createCib(started));
  agent.handleCib(createCib(started, createRecord('r_last_failure_0', 'monitor', 3, [0, 7])));
  agent.handleCib(createCib(createRecord('r_last_0', 'monitor', 4, [7, 7])));
  assert.deepEqual(
    calls.map(call => [
      call.CRM_notify_task,
      call.CRM_notify_rc,
      call.CRM_notify_target_rc,
      call.CRM_notify_desc,
    ]),
    [
      ['start', '0', '0', 'OK'],
      ['monitor', '7', '0', 'not running'],
    ],
  );
  assert.deepEqual(
    [calls[0]?.CRM_notify_recipient, calls[0]?.CRM_notify_node, calls[0]?.CRM_notify_rsc],
    ['me', 'a', 'r'],
  );
});

test('with --watch-fencing, the program runs once for each fencing that ends', () => {
  const calls: string[] = [];
  const agent = new ExternalAgent({
    recipient: undefined,
    watchesFencing: true,
    startProgram: variables => calls.push(`${variables.CRM_notify_node} ${variables.CRM_notify_rc}`),
  });
  const earlier = { target: 'a', action: 'off', state: 'failed', client: 'c', origin: 'o' } as const;
  for (const state of ['pending', 'failed', 'failed'] as const)
    agent.handleFencing([earlier, { ...earlier, target: 'b', state }]);
  assert.deepEqual(calls, ['b 1']);
});
