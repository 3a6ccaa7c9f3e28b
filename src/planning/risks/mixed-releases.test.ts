import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { define, now, RUNNING } from '../../../test/support/clusters/planning-fixture.ts';
import { formatIncarnation } from '../../core/cib/incarnations.ts';
import { performCall } from '../../core/cib/perform-call.ts';
import { element, type XmlElement } from '../../core/xml/element.ts';
import { createPlan, type PlanOptions } from '../plan.ts';

const LIMIT = 'role haclient-limit read xpath:/cib\n';
const PREVIOUS = { incarnation: 'boot/1f' };

function withNodeState(attributes: Readonly<Record<string, string>>): XmlElement {
  const input = element('node_state', { id: 1, ...attributes });
  const call = { operation: 'modify', section: 'status', input } as const;
  const outcome = performCall(RUNNING, call, { validate: () => [] });
  assert.ok(outcome.ok);
  return outcome.cib;
}

const listRefusals = (cib: XmlElement, changed: XmlElement, options: PlanOptions = {}): readonly string[] =>
  createPlan({ cib, now }, changed, options).risks.flatMap(({ isRefused, message }) =>
    isRefused && message.includes('release') ? message : [],
  );

test('the limit for haclient is refused while a node of the release before is online', () => {
  const mixed = withNodeState(PREVIOUS);
  assert.match(
    listRefusals(mixed, load(mixed, LIMIT)).join(),
    /^haclient-limit: the release on a would ignore this role.*first install this release there$/,
  );
});

for (const [title, state] of [
  ['has this release', { incarnation: formatIncarnation('boot', 31) }],
  ['is offline', { ...PREVIOUS, crmd: 'offline' }],
] as const)
  test(`the limit is accepted if that node ${title}`, () => {
    const cib = withNodeState(state);
    assert.deepEqual(listRefusals(cib, load(cib, LIMIT)), []);
  });

test('a removal and another change are accepted beside the release before', () => {
  const mixed = withNodeState(PREVIOUS);
  const limited = load(mixed, LIMIT);
  assert.deepEqual(listRefusals(limited, mixed), []);
  assert.deepEqual(listRefusals(limited, load(limited, `${LIMIT}${define('web')}`)), []);
});
