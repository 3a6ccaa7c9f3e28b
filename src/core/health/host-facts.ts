/** Compares the facts about a service on a spare node with those on a node where it works. */

import { unreachable } from '../base/assert.ts';
import { type HostFact, type HostFinding, MISSING, type NodeCheck, PASSED } from '../cib/node-checks.ts';

export interface CheckedNode {
  readonly name: string;
  readonly check: Pick<NodeCheck, 'time' | 'keyId'>;
  readonly facts: readonly HostFact[];
}

export type Difference = Omit<HostFinding, 'level'> & { readonly level: HostFinding['level'] | 'note' };

export const describeObstacle = (id: string, obstacle: string): HostFinding => ({
  level: 'warning',
  text: `${id} cannot start there, because ${obstacle}`,
  obstacle,
});

/** Elsewhere, the service may have created the file itself. */
export const INSTALLED_FILE = /^\/(?:etc|usr)\//;

const DROP_IN = /\/systemd\/system[^/]*\/[^/]+\.d\/[^/]+\.conf$/;

export const compareFacts = (id: string, spare: CheckedNode, active: CheckedNode): readonly Difference[] => [
  ...compareCommonFacts(id, spare, active),
  ...listLoneDropIns(id, { owner: spare, other: active }),
  ...listLoneDropIns(id, { owner: active, other: spare }),
];

/** A host knows only the names of its own drop-ins, so it cannot record one as missing. */
function listLoneDropIns(
  id: string,
  { owner, other }: Record<'owner' | 'other', CheckedNode>,
): readonly Difference[] {
  const otherFiles = other.facts.flatMap(({ kind, name }) => (kind === 'file' ? name : []));
  // Its check has skipped the files of this service.
  if (otherFiles.length === 0) return [];
  return owner.facts
    .filter(({ name, value }) => DROP_IN.test(name) && value !== MISSING && !otherFiles.includes(name))
    .filter(fact => !isChangedAfter(fact, other))
    .map(({ name }) => ({
      level: 'note',
      text: `${name} changes ${id} on ${owner.name}, and not on ${other.name}`,
    }));
}

const compareCommonFacts = (id: string, spare: CheckedNode, active: CheckedNode): readonly Difference[] =>
  spare.facts.flatMap((fact): Difference | readonly Difference[] => {
    const { kind, name, value } = fact;
    const model = active.facts.find(other => other.kind === kind && other.name === name);
    if (model === undefined || model.value === value) return [];
    switch (kind) {
      case 'test':
        // A test that fails beside the working service says nothing about a start.
        return model.value === PASSED ? describeObstacle(id, value) : [];
      case 'owner': {
        const numbers = `${model.value} on ${active.name}, ${value} on ${spare.name}`;
        const text = `the account ${name} has different numbers (${numbers}), so it cannot read its files after a move`;
        return { level: 'warning', text };
      }
      case 'file': {
        // A file that has changed after the check of the other node may have changed there, too.
        const isOutdated = isChangedAfter(fact, active) || isChangedAfter(model, spare);
        if (isOutdated || model.value === MISSING) return [];
        if (value === MISSING) {
          const text = `${name} is missing, which ${id} has on ${active.name}`;
          if (fact.isOptional || !INSTALLED_FILE.test(name)) return { level: 'note', text };
          return { level: 'warning', text, obstacle: `${name} is missing` };
        }
        if (spare.check.keyId !== active.check.keyId) return [];
        return { level: 'note', text: `${name} differs from the file that ${id} has on ${active.name}` };
      }
      default:
        return unreachable(kind);
    }
  });

const isChangedAfter = ({ changed = 0 }: HostFact, { check }: CheckedNode): boolean =>
  changed * 1000 > check.time;
