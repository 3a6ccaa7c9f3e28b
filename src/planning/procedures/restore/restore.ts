/** The configuration after a restore: that of the backup, with the state of the present cluster and of its agents. */

import {
  type CrmObject,
  type Entry,
  listEntries,
  listObjects,
  replaceEntries,
} from '../../../core/crm-language/objects.ts';
import { isAgentConstraint, isAgentNote, isDaemonNote } from '../../../core/model/agent-notes.ts';
import { findOption } from '../../../core/model/options/registry.ts';
import { reuseEqualBranches } from '../../../core/xml/edit.ts';
import {
  attribute,
  idOf,
  walk,
  withAttribute,
  withChildren,
  type XmlElement,
} from '../../../core/xml/element.ts';
import { getConfiguration } from '../../change.ts';
import { keepAccess } from '../../risks/access.ts';
import { isTemporaryObject } from '../holds.ts';

/** On a running cluster, these belong to the work that is going on, or to the present settings of sbd. */
const OF_PRESENT_WORK = /^(?:standby|maintenance|maintenance-mode|(?:stonith|fencing)-watchdog-timeout)$/;

export interface Restored {
  readonly cib: XmlElement;
  /** `redis_REPL_INFO`, `standby of node2`: the values that differ from the backup afterwards. */
  readonly kept: readonly string[];
  /** On the tokens and the limit of haclient, which stay, too. */
  readonly warnings: readonly string[];
}

export const hasResources = (cib: XmlElement): boolean =>
  listObjects(cib).some(({ kind }) => kind === 'primitive');

const isObject = (entry: Entry): entry is CrmObject => entry.kind !== 'other';
const hasState = (entry: Entry): entry is CrmObject => entry.kind === 'node' || entry.kind === 'property';
const isPassing = (entry: Entry): boolean =>
  isObject(entry) && (isTemporaryObject(entry.id) || isAgentConstraint(entry.id));

/**
 * A cluster with resources keeps each node attribute and property that the configuration does not use, because any agent may
 * have written it. An empty cluster gets them all, except the known notes of agents: these decide by the data that they find.
 */
export function restoreConfiguration(cib: XmlElement, backup: XmlElement): Restored {
  const used = new Set(
    [...walk(getConfiguration(backup))].flatMap(part =>
      ['attribute', 'node-attribute', 'target-attribute', 'score-attribute'].flatMap(
        name => attribute(part, name) ?? [],
      ),
    ),
  );
  const isRunning = hasResources(cib);
  const isState = (name: string): boolean =>
    isDaemonNote(name) ||
    isAgentNote(name) ||
    (isRunning && (OF_PRESENT_WORK.test(name) || !(used.has(name) || findOption('cluster', name))));
  const [present, saved] = [listEntries(cib), listEntries(backup).filter(entry => !isPassing(entry))];
  const kept = new Set<string>();
  const findTwin = (entries: readonly Entry[], { kind, id }: CrmObject) =>
    entries.filter(isObject).find(other => other.kind === kind && other.id === id);
  const owners = [
    ...present.filter(hasState).filter(object => !isPassing(object)),
    ...saved
      .filter(hasState)
      .filter(
        object =>
          (object.kind === 'property' || attribute(object.element, 'type') === 'remote') &&
          !findTwin(present, object),
      ),
  ];
  const merged = owners.flatMap(object => {
    const versions = { present: findTwin(present, object)?.element, saved: findTwin(saved, object)?.element };
    const place = object.kind === 'node' ? ` of ${object.id}` : '';
    const element = mergeState(versions, {
      isState,
      keep: name => isDaemonNote(name) || kept.add(`${name}${place}`),
    });
    return element.children.length === 0 &&
      object.kind === 'property' &&
      versions.saved?.children.length !== 0
      ? []
      : { ...object, element };
  });
  const others = saved.filter(entry => !hasState(entry));
  const ids = new Set(saved.filter(isObject).map(({ id }) => id));
  const passing = present.filter(
    entry =>
      isPassing(entry) && (entry.kind === 'property' || ids.has(attribute(entry.element, 'rsc') ?? '')),
  );
  const restored = replaceEntries(cib, [...merged, ...others.map(dropRestartRequests), ...passing]);
  const access = keepAccess(cib, restored);
  return { cib: reuseEqualBranches(cib, access.cib), kept: [...kept], warnings: access.warnings };
}

const dropRestartRequests = (entry: Entry): Entry =>
  entry.element.children.some(part => isTemporaryObject(idOf(part) ?? ''))
    ? {
        ...entry,
        element: withChildren(
          entry.element,
          entry.element.children.filter(part => !isTemporaryObject(idOf(part) ?? '')),
        ),
      }
    : entry;

interface StateRules {
  readonly isState: (name: string) => boolean;
  readonly keep: (name: string) => unknown;
}

type Versions = Readonly<Record<'present' | 'saved', XmlElement | undefined>>;

const getName = (pair: XmlElement): string => attribute(pair, 'name') ?? '';

/** Merges a node or a set of attributes. At least one of the versions exists. */
function mergeState({ present, saved }: Versions, rules: StateRules): XmlElement {
  const model = (present ?? saved) as XmlElement;
  if (model.name === 'node') return mergeNode(present ?? withChildren(model, []), saved, rules);
  const isStatePair = (part: XmlElement) => part.name === 'nvpair' && rules.isState(getName(part));
  const [presentState, savedState] = [present, saved].map(
    set => new Map(set?.children.filter(isStatePair).map(pair => [getName(pair), pair])),
  ) as [Map<string, XmlElement>, Map<string, XmlElement>];
  for (const name of new Set([...presentState.keys(), ...savedState.keys()])) {
    const [now, then] = [presentState, savedState].map(pairs => pairs.get(name));
    if ((now && attribute(now, 'value')) !== (then && attribute(then, 'value'))) rules.keep(name);
  }
  const children = (saved?.children ?? []).flatMap(part =>
    isStatePair(part) ? (presentState.get(getName(part)) ?? []) : part,
  );
  const newer = [...presentState].flatMap(([name, pair]) => (savedState.has(name) ? [] : pair));
  return withChildren(saved ?? model, [...children, ...newer]);
}

/** A node keeps its id. A node that the backup lacks stays as it is. */
function mergeNode(present: XmlElement, saved: XmlElement | undefined, rules: StateRules): XmlElement {
  if (saved === undefined) return present;
  const listSets = ({ children }: XmlElement) =>
    children.filter(({ name }) => name === 'instance_attributes');
  const [presentSets, savedSets] = [listSets(present), listSets(saved)];
  const sets = Array.from({ length: Math.max(presentSets.length, savedSets.length) }, (_, i) =>
    mergeState({ present: presentSets[i], saved: savedSets[i] }, rules),
  ).filter((set, i) => set.children.length > 0 || presentSets[i]?.children.length === 0);
  const others = saved.children.filter(part => !savedSets.includes(part));
  return withChildren(withAttribute(saved, 'id', idOf(present)), [...sets, ...others]);
}
