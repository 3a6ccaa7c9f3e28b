import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainSubject, runScenario } from '../../../../test/support/clusters/scheduler-scenario.ts';

const SITE = 'primitive ip Dummy; primitive disk Dummy; primitive web Dummy; group site ip disk web';
const EVERYWHERE = 'location any site rule 10000: defined #uname';
const HOME = 'location home site 50: n1';
const BY_HOME = '* location constraint home gives n1 a score of 50 for site';
const WITH_IP = 'web must run with ip (members of one group)';

for (const [title, running, subject, answer] of [
  [
    'a score that both nodes have is no reason',
    `${EVERYWHERE}; ${HOME}`,
    'ip',
    `ip is running on n1 ${BY_HOME}`,
  ],
  [
    'without a difference, the tie is the reason',
    EVERYWHERE,
    'ip',
    'ip is running on n1 * ip has the same score on n1 and n2, and is already running on n1',
  ],
  [
    'the largest difference comes first, also a negative score of the other node',
    `${EVERYWHERE}; ${HOME}; location away site -70: n2`,
    'ip',
    `ip is running on n1 * location constraint away gives n2 a score of -70 for site ${BY_HOME}`,
  ],
  [
    'the preference of a later member is one of the group',
    'location last web 20: n2',
    'ip',
    'ip is running on n2 * location constraint last gives n2 a score of 20 for web',
  ],
  [
    'a member has the choice of its group',
    HOME,
    'web',
    `web is running on n1 * ${WITH_IP}, and ip will run on n1, because ${BY_HOME}`,
  ],
  [
    'a member is not on the spare for the reasons of its group',
    `${EVERYWHERE}; ${HOME}`,
    'web@n2',
    `web will run on n1, not on n2 * ${WITH_IP}, but ip will run on n1, because * ip has a score of 10050 on n1, but 10000 on n2, because ${BY_HOME}`,
  ],
  [
    'a colocated resource has the choice of its partner',
    `${HOME}; primitive mail Dummy; colocation near inf: mail site`,
    'mail',
    `mail is running on n1 * mail must run with site (colocation constraint near), and site will run on n1, because ${BY_HOME}`,
  ],
] as const)
  test(title, () =>
    assert.equal(explainSubject(runScenario({ running: `${SITE}; ${running}` }), subject), answer),
  );

test('the answer for a group has its reasons once', () => {
  const answer = explainSubject(runScenario({ running: `${SITE}; ${HOME}` }), 'site');
  assert.equal(answer.split(BY_HOME).length, 2, answer);
  assert.ok(answer.endsWith(`web is running on n1 * ${WITH_IP}, and ip will run on n1`), answer);
});

test('a node is the only one for a member if the group cannot run on the other', () => {
  const result = runScenario({ running: `${SITE}; location never site -inf: n1` });
  assert.match(explainSubject(result, 'web'), /n2 is the only node that can run .* never bans site from n1/);
});
