import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runScenario } from '../../../test/support/clusters/scheduler-scenario.ts';
import { describeAnswer } from '../report/explanation/answer.ts';
import { explain } from '../scheduler/explain/explain.ts';
import { RemedySearch } from './find-remedy.ts';

const DATABASE = `primitive db ocf:pacemaker:Stateful; node 1: n1 attributes master-db=5;
  colocation with-primary inf: ip m:Promoted; primitive web ocf:pacemaker:Dummy`;
const configure = ({ clone = 'Started', ip = 'Started' } = {}) =>
  `${DATABASE}; clone m db meta promotable=true target-role=${clone}; primitive ip ocf:pacemaker:Dummy meta target-role=${ip}`;
const STANDBY = 'node 2: n2 attributes standby=on';

/** The changes of the remedy, and its result. */
function formatRemedy(running: string, question: { resource: string; node?: string }, event = {}): string {
  const present = runScenario({ running, event });
  const [explanation] = explain(present, { about: 'resource', ...question });
  const { cib, now } = present.status;
  const { remedy } = describeAnswer(explanation, new RemedySearch({ cib, now }).advise(explanation));
  return `${remedy.changes.map(({ text }) => text).join(', and ')}: ${remedy.outcome}`;
}

const UNDECIDED = 'db will run on n1, n2; the agents of m then decide on its primary';

test('a remedy that starts an instance names no primary', () => {
  const question = { resource: 'db:1', node: 'n2' };
  assert.equal(formatRemedy(`${configure()}; ${STANDBY}`, question), `take n2 out of standby: ${UNDECIDED}`);
  assert.equal(
    formatRemedy(configure(), question, { nodesDown: ['n2'] }),
    `bring n2 online: ${UNDECIDED.replace('will', 'can')}`,
  );
  assert.equal(
    formatRemedy(`${configure()}; location ban m -inf: n2`, question),
    `delete constraint ban: ${UNDECIDED}`,
  );
});

test('the node of a service that follows the primary is not promised if an instance starts', () => {
  assert.equal(
    formatRemedy(configure({ clone: 'Stopped' }), { resource: 'ip' }),
    'set target-role=Started for m: ip will run on n1; that can change when the agents of m decide on its primary',
  );
});

test('the result is certain for a service that does not follow the primary', () => {
  assert.match(
    formatRemedy(`${configure()}; ${STANDBY}`, { resource: 'web', node: 'n2' }),
    /standby: web will run on n2$/,
  );
});

test('the result is certain if no instance starts', () => {
  const stopped = configure({ ip: 'Stopped' });
  assert.match(formatRemedy(stopped, { resource: 'ip' }), /: ip will run on n1$/);
});

test('the result is certain if the configuration allows no primary', () => {
  const running = `${configure({ clone: 'Unpromoted' })}; ${STANDBY}`;
  assert.match(formatRemedy(running, { resource: 'db:1', node: 'n2' }), /: db will run on n1, n2$/);
});
