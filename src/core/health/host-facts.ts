/** Compares the facts about a service on a spare node with those on a node where it works. */

import { unreachable } from '../base/assert.ts';
import { formatList } from '../base/text.ts';
import {
  ENTRY_MARK_LENGTH,
  type HostFact,
  type HostFinding,
  MISSING,
  type NodeCheck,
  PASSED,
  type ServiceCheck,
} from '../cib/node-checks.ts';
import { stripInstanceNumber } from '../model/names.ts';
import { findPathMistake, parseSameFiles, SAME_FILES } from '../model/same-files.ts';
import type { ResourceStatus } from '../status/cluster-status.ts';

export interface CheckedNode {
  readonly name: string;
  readonly check: Pick<NodeCheck, 'time' | 'contentKeyId'>;
  readonly facts: readonly HostFact[];
  readonly folders?: ServiceCheck['folders'];
  /** See `findDeclarer`. */
  readonly declarer?: string;
}

export interface Difference extends Omit<HostFinding, 'level'> {
  readonly level: HostFinding['level'] | 'note';
  /** The active node, if either node can be the wrong one. After a move, that node has the finding. */
  readonly counterpart?: string;
  /** The file has changed after the check of the other node, and may have changed there, too. Only new checks can settle that. */
  readonly isDoubtful?: true;
}

export const describeObstacle = (id: string, obstacle: string): HostFinding => ({
  level: 'warning',
  text: `${id} cannot start there, because ${obstacle}`,
  obstacle,
});

/** The paths of `same-files`. `same-files.ts` reports its other words. */
export const listSameFiles = ({ meta }: ResourceStatus): readonly string[] =>
  parseSameFiles(meta.get(SAME_FILES)).filter(path => findPathMistake(path) === undefined);

/** The id of a primitive, or that of its group if it has the `same-files` of that group. */
export function findDeclarer({ id, meta, parent }: ResourceStatus): string {
  const isInherited = parent?.kind === 'group' && parent.meta.get(SAME_FILES) === meta.get(SAME_FILES);
  return stripInstanceNumber(isInherited && meta.has(SAME_FILES) ? parent.id : id);
}

/** Elsewhere, the service may have created the file itself. */
const INSTALLED_FILE = /^\/(?:etc|usr)\//;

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
    const model = active.facts.find(
      other => other.kind === kind && (name === '' ? other.mark === fact.mark : other.name === name),
    );
    if (model === undefined) return [];
    switch (kind) {
      case 'test':
        if (value === PASSED) return [];
        if (model.value === PASSED) return describeObstacle(id, value);
        // Beside the working service, a test can also fail for a key that only a real start gets.
        return { level: 'note', text: `the next start of ${id} may fail, also on ${active.name}: ${value}` };
      case 'owner': {
        if (model.value === value) return [];
        const numbers = `${model.value} on ${active.name}, ${value} on ${spare.name}`;
        const text = `the account ${name} has different numbers (${numbers}), so it cannot read its files after a move`;
        return { level: 'warning', text, counterpart: active.name };
      }
      case 'file':
        return compareFile(
          (model.need === 'declared' && active.declarer) || id,
          { ...spare, fact },
          { ...active, fact: model },
        );
      default:
        return unreachable(kind);
    }
  });

type CheckedFile = CheckedNode & { readonly fact: HostFact };

function compareFile(id: string, spare: CheckedFile, active: CheckedFile): readonly Difference[] {
  const isDoubtful = isChangedAfter(spare.fact, active) || isChangedAfter(active.fact, spare);
  return listFileDifferences(id, spare, active).map(difference =>
    isDoubtful ? { ...difference, isDoubtful } : difference,
  );
}

function listFileDifferences(id: string, spare: CheckedFile, active: CheckedFile): readonly Difference[] {
  const { name, access, value, need = spare.fact.need } = active.fact;
  if (value === MISSING) return [];
  if (spare.fact.value === MISSING) {
    const text = `${name} is missing, which ${id} has on ${active.name}`;
    const isNeeded = need !== undefined || (INSTALLED_FILE.test(name) && !spare.fact.isOptional);
    return [isNeeded ? { level: 'warning', text, obstacle: `${name} is missing` } : { level: 'note', text }];
  }
  if (lacksEntries(spare, active)) {
    const text = `${name} lacks files that ${id} has there on ${active.name}${nameMissingEntries(spare, active)}`;
    return [{ level: 'warning', text, obstacle: `files of ${name} are missing` }];
  }
  if (hasOtherContent(spare, active)) {
    const text = `${name} differs from the ${active.fact.isFolder ? 'folder' : 'file'} that ${id} has on ${active.name}${nameEntries(spare, active)}`;
    return [{ level: 'note', text }];
  }
  if (access === undefined || spare.fact.access === undefined || spare.fact.access === access) return [];
  return [
    {
      level: 'note',
      text: `${name} has the mode and owner ${spare.fact.access}, and ${access} on ${active.name}`,
    },
  ];
}

function hasOtherContent({ fact, check }: CheckedFile, other: CheckedFile): boolean {
  const hasDigests = fact.content !== undefined && other.fact.content !== undefined;
  return hasDigests && check.contentKeyId === other.check.contentKeyId && fact.content !== other.fact.content;
}

const splitMarks = (marks: string): readonly string[] =>
  marks.match(new RegExp(`.{${ENTRY_MARK_LENGTH}}`, 'g')) ?? [];

/** Whether a declared folder has an entry on the active node that it lacks on the spare. */
function lacksEntries(spare: CheckedFile, active: CheckedFile): boolean {
  const [present, needed] = [spare.fact.entryMarks, active.fact.entryMarks];
  if (present === undefined || needed === undefined || !hasOtherContent(spare, active)) return false;

  const presentMarks = new Set(splitMarks(present));
  return splitMarks(needed).some(mark => !presentMarks.has(mark));
}

/** The entries that the spare lacks, if both results are fresh. */
function nameMissingEntries(spare: CheckedFile, active: CheckedFile): string {
  const [present, needed] = [spare, active].map(({ folders, fact }) => folders?.get(fact.name));
  if (present === undefined || needed === undefined) return '';
  return `: ${formatEntries([...needed.keys()].filter(name => !present.has(name)))}`;
}

const formatEntries = (names: readonly string[]): string =>
  formatList(names.toSorted()).replace(/\p{C}/gu, '?');

/** The entries in which a folder differs, if both results are fresh. */
function nameEntries(...files: readonly [CheckedFile, CheckedFile]): string {
  const [left, right] = files.map(({ folders, fact }) => folders?.get(fact.name));
  if (left === undefined || right === undefined) return '';
  const names = [...new Set([...left.keys(), ...right.keys()])];
  return `, in ${formatEntries(names.filter(name => left.get(name) !== right.get(name)))}`;
}

const isChangedAfter = ({ changed = 0 }: HostFact, { check }: CheckedNode): boolean =>
  changed * 1000 > check.time;
