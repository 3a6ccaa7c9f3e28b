/**
 * Loaded by `node --import`: removes the rule that `REMOVED_RULE` names from the CIB manager, by replacing one text of a
 * source file, and `also` a text of `replies.ts` that would hide its absence. A model that passes without a rule does not check that rule.
 */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { replaceInSource } from '../support/replace-in-source.ts';

const RULES = {
  // The CIB of a minority can win by its version.
  'term-ignored': {
    file: 'winner.ts',
    from: 'compareMarks(rankOf(left.lineage), rankOf(right.lineage))',
    to: 'rankOf(left.lineage).writes - rankOf(right.lineage).writes',
  },
  // A term counts before a majority has stored it.
  'term-final-at-once': { file: 'term.ts', from: '  if (!isFinal) return false;\n', to: '' },
  // One disk is enough to confirm a change.
  'one-disk-confirms': {
    file: 'progress.ts',
    from: 'return hasMajority(peers, view.configuredNodes);',
    to: 'return peers.length > 0;',
  },
  // Survivors confirm changes without a term of their own.
  'survivor-without-term': {
    file: 'survivors.ts',
    from: '!view.quorate || view.hasMajority ||',
    to: 'true ||',
    also: ['quorate ? WITHOUT_TERM', 'quorate ? undefined'],
  },
  // Both halves start a term before one has fenced the other.
  'term-before-fencing': {
    file: 'survivors.ts',
    from: 'uncertain.filter(isActive)',
    to: '[]',
  },
  // A host on which only Corosync has started counts as off.
  'unheard-host-is-off': { file: 'survivors.ts', from: 'uncertain.filter(isUnheard)', to: '[]' },
  // One pacemakerd of three confirms a write to the status.
  'status-without-term': {
    file: 'replies.ts',
    from: "requester.kind === 'client' && mustClientsWait",
    to: 'target.needsDisk && mustClientsWait',
    also: ['quorate ? WITHOUT_TERM', 'quorate ? undefined'],
  },
  // A write to the status is confirmed before the final term is on the disks.
  'status-before-final-term': {
    file: 'replies.ts',
    from: 'isSafe(target, agreed, view)',
    to: 'isSafe(target.needsDisk ? target : { ...target, durable: -1 }, agreed, view)',
    also: ['!agreed.isTermTentative &&', ''],
  },
  // A saved status loses its rank while the disk has not stored a new term.
  'saved-rank-lost': { file: 'saved-status.ts', from: 'of [stored, storing]', to: 'of []' },
  // The CIB of another cluster can win.
  'identity-ignored': { file: 'identity.ts', from: 'return cluster !== otherCluster;', to: 'return false;' },
  // A majority with a restored disk outranks confirmed changes.
  'confirmation-ignored': {
    file: 'winner.ts',
    from: 'Number(isComplete(left)) - Number(isComplete(right)) ||',
    to: '',
  },
};

const CIB_MANAGER = join(import.meta.dirname, '../../src/core/daemons/cib-manager');

function locate(file: string): string {
  const paths = globSync(`**/${file}`, { cwd: CIB_MANAGER });
  assert.equal(paths.length, 1, `the CIB manager must have one file ${file}`);
  return join(CIB_MANAGER, paths[0]);
}

const { file, from, to, also } = RULES[process.env.REMOVED_RULE];
replaceInSource(locate(file), from, to);
if (also !== undefined) replaceInSource(locate('replies.ts'), ...also);
