import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatXml } from '../xml/format.ts';
import { parsePeerMessage } from './peer-codec.ts';

const problemOf = (payload: string): string => {
  const parsed = parsePeerMessage(payload);
  assert.ok(!parsed.ok, payload);
  return parsed.message;
};

const findProblem = (xml: string): string => problemOf(JSON.stringify(xml));

test('an invalid message is reported with the wrong field, without an exception', () => {
  assert.match(problemOf('"<message'), /JSON/);
  assert.match(findProblem('<message'), /^line 1/);
  assert.match(findProblem('<message to="cib"/>'), /newer release/);
  assert.match(findProblem('<message to="weather"><a/></message>'), /newer release/);
  const fence = '<stonith_command st_op="st_query" st_target="a" st_device_action="melt"/>';
  assert.equal(findProblem(`<message to="fencer">${fence}</message>`), 'body.action is unknown: melt');
  const vote = '<crm_message crm_task="vote" election-id="x"/>';
  assert.equal(
    findProblem(`<message to="controller">${vote}</message>`),
    'body.round is not a whole number from 0',
  );
});

test('a damaged answer to a join is refused, because a node without the answer "true" would stop', () => {
  for (const answer of ['join_ack_nack="tru"', '']) {
    const join = `<crm_message crm_task="join_ack_nack" join_id="1" ${answer}/>`;
    assert.match(findProblem(`<message to="controller">${join}</message>`), /newer release/);
  }
  const request = '<crm_message crm_task="join_request" join_id="1" crm_feature_set="3.x"/>';
  assert.equal(
    findProblem(`<message to="controller">${request}</message>`),
    'body.featureSet is not a version',
  );
});

test('a vote declines by its field, with any feature set', () => {
  const vote = '<crm_message crm_task="vote" version="3.16.1" declines="true"/>';
  const { message } = parsePeerMessage(JSON.stringify(`<message to="controller">${vote}</message>`));
  assert.equal(message.body.declines, true);
});

test('an attribute update can have an amount, which must be a number', () => {
  const format = (amount: string) =>
    `<message to="attributes"><attrd task="update" attr_name="x" amount="${amount}"/></message>`;
  assert.equal(parsePeerMessage(JSON.stringify(format('-2'))).message.body.amount, -2);
  assert.match(findProblem(format('two')), /^body.amount /);
});

const parseObject = (to: string, body: object) => parsePeerMessage(JSON.stringify({ to, body }));
const findObjectProblem = (to: string, body: object): string => problemOf(JSON.stringify({ to, body }));

test('a JSON message loses its unknown fields at each depth, so no machine can read one unchecked', () => {
  const device = { device: 'pdu', verified: true, priority: 0, unfencesAutomatically: false, delay: 0 };
  const offer = { kind: 'offer', id: '1', devices: [{ ...device, timeouts: { off: 5 } }] };
  const newerOffer = { ...offer, new: 1, devices: [{ ...device, new: [], timeouts: { off: 5, new: 'x' } }] };
  assert.deepEqual(parseObject('fencer', newerOffer).message, { to: 'fencer', body: offer });

  const update = { kind: 'update', operation: 'delete', names: { pattern: '^a', name: 5 } };
  assert.deepEqual(parseObject('attributes', update).message.body.names, { pattern: '^a' });

  const withPrototype =
    '{"to":"controller","body":{"kind":"lrm_delete","resource":"a","__proto__":{"node":5}}}';
  assert.deepEqual(parsePeerMessage(withPrototype).message.body, { kind: 'lrm_delete', resource: 'a' });
});

test('an invalid JSON message is reported with the wrong field, without an exception', () => {
  for (const payload of ['null', '5', '[]']) assert.equal(problemOf(payload), 'is not an object');
  assert.equal(findObjectProblem('weather', {}), 'to is unknown: weather');
  assert.equal(findObjectProblem('cib', { kind: 'constructor' }), 'body.kind is unknown: constructor');
  assert.equal(findObjectProblem('cib', { kind: 'round' }), 'body.round is missing');
  assert.equal(findObjectProblem('cib', { kind: 'round', round: null }), 'body.round is not a text');
  assert.equal(findObjectProblem('cib', { kind: 'writes', writes: [5] }), 'body.writes[0] is not an object');
  assert.match(findObjectProblem('cib', { kind: 'round', round: '\0' }), /control character/);
  assert.match(problemOf(`{"to":${'['.repeat(100_000)}${']'.repeat(100_000)}}`), /JSON/);
});

test('a JSON message has an element only as XML text', () => {
  const withCib = (cib: unknown) => ({ kind: 'document', round: '1', cib });
  assert.equal(formatXml(parseObject('cib', withCib({ '<>': '<cib/>' })).message.body.cib), '<cib/>');
  for (const cib of ['<cib/>', { '<>': '<cib>' }, { name: 'cib', attributes: [], children: [5] }])
    assert.match(findObjectProblem('cib', withCib(cib)), /element/);
});

test('a parameter in a JSON message can have the name that marks an element', () => {
  const services = [{ node: 'a', resource: 'web', parameters: { '<>': 'x', port: '80' } }];
  assert.deepEqual(
    parseObject('controller', { kind: 'lrm_parameters', services }).message.body.services,
    services,
  );
});

test('a JSON message keeps the unknown fields of an event, and loses only the events of an unknown kind', () => {
  const event = { kind: 'clock', stepMs: 5, id: '1', order: 1, time: 1, author: 'a', newField: true };
  const events = [{ ...event, kind: 'weather' }, event];
  assert.deepEqual(parseObject('recorder', { kind: 'events', events, isLate: false }).message.body.events, [
    event,
  ]);
});
