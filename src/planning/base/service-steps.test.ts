import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { fillNamedTemplate } from '../../core/crm-language/recipes/templates.ts';
import { CibDraft } from '../../core/injection/cib-draft.ts';
import { settle } from '../../core/rehearsal/settle.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import { createCib } from '../../playground/example.ts';
import { applyChange, formatText } from '../change.ts';
import { beginSwitchover, endSwitchover } from '../procedures/switchover.ts';
import { describeIntents } from './intents.ts';
import { findServiceSteps } from './service-steps.ts';
import type { Step } from './steps.ts';

const now = Date.UTC(2026, 0, 1);

const defineAddress = (id: string, host: number, meta = ''): string =>
  `primitive ${id} ocf:heartbeat:IPaddr2 params ip=192.0.2.${host} ${meta} op monitor interval=10s\n`;

const PROXY = `node 1: n1\nnode 2: n2\nproperty fencing-enabled=false
${fillNamedTemplate('stateless', { id: 'proxy', unit: 'proxy', ip: '192.0.2.9', 'check-url': 'http://localhost/' }).text}\n`;
const SECOND = `${defineAddress('second', 10)}colocation second-with-proxy inf: second proxy\n`;
const FOLLOWER = `${defineAddress('second', 10, 'meta target-role=Stopped')}colocation pair inf: second proxy-ip\n`;
const SHARING = 'primitive mail systemd:mail\ncolocation mail-with-address inf: mail proxy-ip\n';
const BANS = `location cli-ban-proxy-ip-on-n1 proxy-ip -inf: n1
location cli-ban-proxy-carrier-on-n1 proxy-carrier -inf: n1\n`;

for (const [title, more, command, expected] of [
  ['a stop leaves the address to its constraints', '', 'stop proxy', ['stop proxy']],
  ['a start writes to no part that is free to run', '', 'start proxy', ['start proxy']],
  ['a start includes a stopped part', FOLLOWER, 'start proxy', ['start proxy', 'start second']],
  ['so does a promotion', FOLLOWER, 'promote proxy', ['promote proxy', 'start second']],
  [
    'a start includes the parts that a default stops',
    'rsc_defaults target-role=Stopped',
    'start proxy',
    ['start proxy', 'start proxy-ip', 'start proxy-carrier'],
  ],
  [
    'a cleanup has all parts',
    '',
    'cleanup proxy',
    ['cleanup proxy', 'cleanup proxy-ip', 'cleanup proxy-carrier'],
  ],
  ['the name of an address means only that', '', 'unmanage proxy-ip', ['unmanage proxy-ip']],
  ['the name of a member means only that', '', 'unmanage proxy-unit', ['unmanage proxy-unit']],
  ['a shared address belongs to neither service', SHARING, 'unmanage proxy', ['unmanage proxy']],
  ['nor does it move with one', SHARING, 'move proxy', ['move proxy']],
  ['a clear leaves the ban of a watch', BANS, 'clear proxy', ['clear proxy', 'clear proxy-ip']],
  ['each independent address moves', SECOND, 'move proxy', ['move proxy-ip', 'move second']],
  ['an address that follows another gets no constraint', FOLLOWER, 'move proxy', ['move proxy-ip']],
  ['an unknown name stays for the error', '', 'cleanup none', ['cleanup none']],
])
  test(title, () => {
    const [verb, subject] = command.split(' ');
    const steps = findServiceSteps({ cib: createCib(PROXY + more), now }, { verb, subject });
    assert.deepEqual(
      steps.map(step => `${step.verb} ${step.subject}`),
      expected,
    );
  });

function apply(cib: XmlElement, ...steps: readonly Step[]): XmlElement {
  const changed = applyChange(cib, { steps }, now);
  assert.deepEqual(changed.problems, []);
  return settle({ cib: changed.cib, now }).status.cib;
}

function setAttribute(cib: XmlElement, node: string, name: string, value: string): XmlElement {
  const draft = new CibDraft(cib);
  draft.setTransientAttribute(node, name, value);
  return draft.toCib();
}

const locateAddress = (cib: XmlElement): string | undefined =>
  settle({ cib, now }).status.resourceById.get('proxy-ip')?.activeOn[0]?.name;

const { cib: RUNNING } = startOnPaper(PROXY, now);
const SERVING = setAttribute(setAttribute(RUNNING, 'n1', 'proxy-serves', '1'), 'n2', 'proxy-serves', '1');
const MOVE = { verb: 'move', subject: 'proxy', node: 'n2' } as const;

for (const lifetimeMs of [0, 3_600_000])
  for (const name of ['proxy-serves', 'proxy-carrier'])
    test(`a move with the lifetime ${lifetimeMs} holds only while ${name} passes`, () => {
      const moved = apply(SERVING, { ...MOVE, lifetimeMs });
      assert.deepEqual([locateAddress(SERVING), locateAddress(moved)], ['n1', 'n2']);
      assert.equal(locateAddress(setAttribute(moved, 'n2', name, '0')), 'n1');
    });

test('such a move is still a move in the text of a draft', () => {
  const text = formatText(apply(SERVING, MOVE));
  assert.doesNotMatch(text, /^xml/m);
  assert.deepEqual(describeIntents(SERVING, applyChange(SERVING, { text }, now).cib, now), {
    'cli-prefer-proxy-ip': 'Move proxy-ip to n2 for an hour',
  });
});

test('it does not prevent the removal of a watch, and holds afterwards', () => {
  assert.equal(
    locateAddress(apply(apply(SERVING, MOVE), { verb: 'remove', subject: 'proxy-carrier' })),
    'n2',
  );
});

test('the constraint that a switchover leaves yields to the watches, too', () => {
  const home = applyChange(SERVING, { update: 'location home proxy-ip 100: n1' }, now).cib;
  const input = { cib: apply(home, MOVE), now };
  const { cib, lines } = endSwitchover(input, schedule(input).status, 'proxy-ip');

  assert.match(lines.join(), /cli-prefer-proxy-ip stays/);
  assert.equal(locateAddress(cib), 'n2');
  assert.equal(locateAddress(setAttribute(cib, 'n2', 'proxy-serves', '0')), 'n1');
});

test('a switchover to a node whose watch fails leaves no constraint, and reports the return', () => {
  const input = { cib: setAttribute(apply(SERVING, MOVE), 'n2', 'proxy-serves', '0'), now };
  const { cib, lines } = endSwitchover(input, schedule(input).status, 'proxy-ip');

  assert.equal(lines.at(-1), 'proxy-ip will move to n1, because a watch fails on n2');
  assert.doesNotMatch(formatText(cib), /cli-prefer/);
});

test('a switchover refuses a service with two independent addresses', () => {
  const input = { cib: startOnPaper(PROXY + SECOND, now).cib, now };
  assert.deepEqual(beginSwitchover(input, schedule(input), { kind: 'switchover', resource: 'proxy' }), {
    refusals: ['the addresses proxy-ip, second of proxy move separately; name one of them'],
  });
});
