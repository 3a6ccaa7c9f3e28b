import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../test/support/clusters/paper-cluster.ts';
import { describeBrokenLinks, findMember, NODE_PROBES, NODE_RULES } from './node-findings.ts';

const STATUS = startOnPaper('node 1: node1\nnode 2: node2\nnode 3: node3', Date.UTC(2026, 0, 1));

/** `states` are those of the links to node2. */
function judge(states, members = [1, 2, 3]) {
  const sections = states.map(
    (state, link) => `LINK ID ${link} udp
\taddr\t= 10.77.${link}.1
\tstatus:
\t\tnodeid:          1:\tlocalhost
\t\tnodeid:          2:\t${state}
\t\tnodeid:          3:\tconnected
`,
  );
  const links = NODE_PROBES.brokenLinks.read(`Local node ID 1, transport knet\n${sections.join('')}`);
  return describeBrokenLinks(links, link =>
    findMember({ votes: { members: new Set(members) } }, STATUS, link),
  );
}

test('one of two links to a member is a finding', () =>
  assert.deepEqual(judge(['connected', 'disconnected']), ['link 1 to node2 was disconnected']));

test('the links to a lost host that still is a member are no finding', () =>
  assert.deepEqual(judge(['disconnected', 'disconnected']), []));

test('a link to a host that has not joined yet is no finding', () =>
  assert.deepEqual(judge(['connected', 'disconnected'], [1, 3]), []));

test('a web server that has not restarted after an upgrade gives a warning with its command', () => {
  const { level, find } = NODE_RULES.find(({ text }) => text.includes('pacemaker-web'));
  assert.equal(level, 'warning');
  assert.match(find({ runsReplacedWeb: true }).join(), /run "systemctl restart pacemaker-web"/);
  assert.deepEqual(find({ runsReplacedWeb: false }), []);
});
