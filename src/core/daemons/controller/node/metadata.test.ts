import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Bench,
  createAction,
  createDummyAgent,
  createStart,
} from '../../../../../test/support/clusters/controller-fixture.ts';
import { createDcTurn } from '../../../../../test/support/machines/dc-turn.ts';
import { attribute } from '../../../xml/element.ts';
import { handleMetadata, reloadRulesOf, requestMetadata } from './metadata.ts';

const formatMetadata = (version: string, action: string): string =>
  `<resource-agent><version>${version}</version>
    <parameters><parameter name="state" unique="1"/><parameter name="passwd" reloadable="1"/></parameters>
    <actions><action name="${action}"/></actions></resource-agent>`;

const OLD_AGENT = formatMetadata('1.0', 'reload');
const NEW_AGENT = formatMetadata('1.1', 'reload-agent');
const WITHOUT_RELOAD = formatMetadata('1.1', 'reload');

/** Runs the actions on node b, where the service is active already. */
function createBench(metadata: string, actions = createStart('b')): Bench {
  const bench = new Bench();
  bench.metadata = metadata;
  bench.agent = createDummyAgent(new Set(['b']));
  bench.startTransition(...actions);
  bench.run(3000);
  return bench;
}

function restartPacemakerd(bench: Bench): void {
  bench.killSupervisor('b');
  bench.startSupervisor('b');
  bench.run(5000);
}

/** Returns the actions that the agent gets for the DC's order to reload. */
function reload(bench: Bench): string[] {
  bench.node('b').agentRuns.length = 0;
  bench.startTransition(createAction(1, 'b', 'reload-agent', { passwd: 'new' }));
  bench.run(2000);
  return bench.node('b').agentRuns.filter(run => run.startsWith('r reload'));
}

const readRecords = (bench: Bench, name: string) =>
  Object.fromEntries(bench.entries('b').map(entry => [attribute(entry, 'id'), attribute(entry, name)]));

test('a reload runs with the action that the agent has, and is recorded as a start', () => {
  for (const [metadata, action] of [
    [OLD_AGENT, 'reload'],
    [NEW_AGENT, 'reload-agent'],
  ]) {
    const bench = createBench(metadata);
    assert.deepEqual(reload(bench), [`r ${action}`]);
    assert.deepEqual(readRecords(bench, 'operation'), { r_last_0: 'start' });
    assert.deepEqual(readRecords(bench, 'op-force-restart'), { r_last_0: '  state  ' });
  }
});

test('a reload waits for metadata that could not be read before', () => {
  const bench = createBench(OLD_AGENT);
  const { agent } = bench;
  bench.agent = (_node, _resource, action) => (action === 'meta-data' ? 1 : 0);
  restartPacemakerd(bench);
  assert.equal(readRecords(bench, 'op-force-restart').r_last_0, '  state  ');
  bench.agent = agent;
  assert.deepEqual(reload(bench), ['r reload']);
});

test('a service that a probe has found, or that was promoted, can be reloaded', () => {
  for (const operation of ['monitor', 'promote']) {
    const bench = createBench(OLD_AGENT, [createAction(1, 'b', operation)]);
    assert.equal(readRecords(bench, 'op-force-restart').r_last_0, '  state  ', operation);
  }
});

test('the record of a monitor names the private parameters, and allows no reload', () => {
  const bench = createBench(NEW_AGENT);
  assert.equal(readRecords(bench, 'op-secure-params').r_monitor_10000, '  passwd  ');
  assert.equal(readRecords(bench, 'op-restart-digest').r_monitor_10000, undefined);
});

test('a new pacemakerd corrects the digests of earlier records, and keeps op-digest', () => {
  const bench = createBench('');
  const digests = readRecords(bench, 'op-digest');
  bench.metadata = OLD_AGENT;
  restartPacemakerd(bench);
  assert.equal(readRecords(bench, 'op-force-restart').r_last_0, '  state  ');
  assert.equal(readRecords(bench, 'op-secure-params').r_monitor_10000, '  passwd  ');
  assert.deepEqual(readRecords(bench, 'op-digest'), digests);
});

test('a reload that an outdated record has allowed is refused, and the DC plans again', () => {
  const bench = createBench(OLD_AGENT);
  bench.metadata = WITHOUT_RELOAD;
  restartPacemakerd(bench);
  assert.equal(readRecords(bench, 'op-restart-digest').r_last_0, undefined);
  const { schedulerRuns } = bench;
  assert.deepEqual(reload(bench), []);
  assert.equal(bench.schedulerRuns, schedulerRuns + 2);
});

test('each start requests the metadata again, and the earlier ones stay in use until new ones arrive', () => {
  const turn = createDcTurn();
  const agent = { standard: 'ocf', provider: 'test', type: 'Service' };
  const start = (call: number) => requestMetadata(turn, { agent, call, operation: 'start' });
  const reply = (request: number, xml?: string) =>
    handleMetadata(turn, { kind: 'metadata', asker: 'controller', request, xml });
  start(1);
  start(2);
  assert.equal(turn.effects.length, 1, 'parallel starts share a request');
  reply(1, OLD_AGENT);
  start(3);
  reply(3);
  start(4);
  assert.equal(reloadRulesOf(turn, agent).reload.action, 'reload');
  reply(4, NEW_AGENT);
  assert.equal(reloadRulesOf(turn, agent).reload.action, 'reload-agent');
});
