import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createDcTurn } from '../../../../testing/dc-turn.ts';
import { handleMetadata, reloadRulesOf, requestMetadata } from './metadata.ts';

const agent = { standard: 'ocf', provider: 'test', type: 'Service' };
const formatMetadata = (reloadable: boolean): string =>
  `<resource-agent><parameters><parameter name="port" reloadable="${reloadable}"/></parameters><actions><action name="reload-agent"/></actions></resource-agent>`;

test('each start requests the metadata again, and the earlier ones stay in use until new ones arrive', () => {
  const turn = createDcTurn();
  const start = (call: number) => requestMetadata(turn, { agent, call });
  const reply = (request: number, xml?: string) =>
    handleMetadata(turn, { kind: 'metadata', asker: 'controller', request, xml });
  start(1);
  start(2);
  assert.equal(turn.effects.length, 1, 'parallel starts share a request');
  reply(1, formatMetadata(true));
  start(3);
  reply(3);
  start(4);
  assert.deepEqual(reloadRulesOf(turn, agent).restart, []);
  reply(4, formatMetadata(false));
  assert.deepEqual(reloadRulesOf(turn, agent).restart, ['port']);
});
