import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parsePeerMessage } from './peer-codec.ts';

const problemOf = (payload: string): string => {
  const parsed = parsePeerMessage(payload);
  assert.ok(!parsed.ok, payload);
  return parsed.message;
};

const findProblem = (xml: string): string => problemOf(JSON.stringify(xml));

test('an invalid message is reported with the wrong field, without an exception', () => {
  assert.match(problemOf('"<message'), /JSON/);
  assert.match(problemOf('null'), /JSON/);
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
