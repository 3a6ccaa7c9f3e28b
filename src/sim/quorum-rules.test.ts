import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import {
  createUsualRules,
  formatQuorumRules,
  parseQuorumRules,
  QUORUM_RULES,
} from '../core/model/quorum-rules.ts';

test('a node reports unusual votes from its join on, until they are the usual ones', () => {
  const cluster = new HealingCluster('');
  const node = cluster.node('n3');
  const usual = createUsualRules(['1', '2', '3']);
  const report = (rules: typeof usual): string | undefined => {
    node.supervisor.handle({ kind: 'quorum-rules', text: formatQuorumRules(rules) });
    cluster.run(20_000);
    return cluster.status.nodeByName.get('n3').attributes.get(QUORUM_RULES);
  };
  node.powerOff();
  cluster.run(60_000, () => node.supervisor?.isStarted === true);
  const unusual = { ...usual, isLastManStanding: true, tieBreakers: ['3', '1'] };
  assert.deepEqual(parseQuorumRules(report(unusual)), unusual);
  assert.equal(report(usual), undefined);
});
