import assert from 'node:assert/strict';
import { test } from 'node:test';
import { b, createDcTurn } from '../../../../testing/dc-turn.ts';
import { updateLocal } from '../turn.ts';
import { addPendingRecord } from './orders.ts';
import { handleOwnFencing } from './own-fencing.ts';

for (const operation of ['start', 'migrate_from']) {
  test(`a node that is fenced during ${operation} stops the resource with the parameters of that action`, () => {
    const turn = createDcTurn();
    const agent = { standard: 'ocf', provider: 'heartbeat', type: 'IPaddr2' };
    const parameters = { ip: '192.0.2.1' };
    const action = {
      asker: 'controller',
      call: 1,
      resource: 'ip',
      agent,
      operation,
      interval: 0,
      timeout: 1000,
      parameters,
    };
    updateLocal(turn, { history: new Map(), running: new Map([[1, action]]) });
    addPendingRecord(turn, action);
    handleOwnFencing(turn, b);
    const stops = turn.effects.flatMap(({ request }) => (request?.kind === 'execute' ? request.action : []));
    assert.deepEqual(
      stops.map(stop => [stop.operation, stop.parameters]),
      [['stop', parameters]],
    );
  });
}
