import assert from 'node:assert/strict';
import { test } from 'node:test';
import { a, createDcTurn, listWrites, setCib } from '../../../../../test/support/machines/dc-turn.ts';
import { nodeName } from '../../../model/names.ts';
import { OperationRecord } from '../../../operation-history/operation-record.ts';
import { element } from '../../../xml/element.ts';
import { handleCibChanges } from './results.ts';

/** The nodes whose scores a result deletes. `a` and `b` are peers, and `c` is absent. */
function listDeleted({
  type = 'pgsqlms',
  operation = 'promote',
  status = 0,
  histories = 'abc',
  score = 1001,
  node = a,
}) {
  const turn = createDcTurn();
  const formatState = (name: string) =>
    `<node_state id="${name}" uname="${name}"><lrm><lrm_resources><lrm_resource id="db" type="${type}"/></lrm_resources></lrm></node_state>`;
  const formatNode = (name: string) =>
    `<node id="${name}" uname="${name}"><instance_attributes><nvpair name="master-db" value="${score}"/></instance_attributes></node>`;
  setCib(
    turn,
    [...histories].map(formatState).join(''),
    `<nodes>${[...'abc'].map(formatNode).join('')}</nodes>`,
  );
  const key = '1:1:0:run';
  const result = {
    'transition-key': key,
    'transition-magic': `0:${status};${key}`,
    'op-status': 0,
    'rc-code': status,
  };
  const xml = element('lrm_rsc_op', {
    id: 'db_last_0',
    operation_key: `db_${operation}_0`,
    operation,
    interval: 0,
    ...result,
  });
  handleCibChanges(turn, [{ kind: 'result', node, record: new OperationRecord(xml) }]);
  return listWrites(turn).flatMap(
    ({ body }) => /node\[@id=.(\w).*master-db/.exec(body.xpath ?? '')?.[1] ?? [],
  );
}

for (const [title, situation, expected] of [
  ['a promotion of pgsqlms deletes the score of an absent node', {}, ['c']],
  ['a fenced node that has just returned loses its score, too', { histories: 'a' }, ['b', 'c']],
  ['the scores for another agent stay', { type: 'Stateful' }, []],
  ['a failed promotion deletes no score', { status: 1 }, []],
  ['a start deletes no score', { operation: 'start' }, []],
  ['a negative score stays', { score: -1000 }, []],
  ['the old promotion of an absent node deletes no score', { node: nodeName('c') }, []],
] as const)
  test(title, () => assert.deepEqual(listDeleted(situation), expected));
