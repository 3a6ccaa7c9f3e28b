/** The state that operators and agents keep in the configuration, and the changes that end or rewind it. */

import { ROLL_SET } from '../../core/cib/procedure-records.ts';
import { type CrmObject, isAttributeSet, type ObjectKind } from '../../core/crm-language/objects.ts';
import { isAgentConstraint, isAgentNote } from '../../core/model/agent-notes.ts';
import { isTrue } from '../../core/model/boolean.ts';
import { classifyId } from '../../core/model/command-ids.ts';
import { attribute, childrenNamed } from '../../core/xml/element.ts';
import type { ChangedObject } from '../base/intents.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

interface Switch {
  /** Whether the value holds something back. */
  readonly isOn: (value: string) => boolean;
  readonly noun: string;
}

/** The attributes that everyday commands set. */
const SWITCHES: ReadonlyMap<string, Switch> = new Map([
  ['standby', { isOn: isTrue, noun: 'standby' }],
  ['maintenance', { isOn: isTrue, noun: 'maintenance' }],
  ['maintenance-mode', { isOn: isTrue, noun: 'maintenance' }],
  ['stop-all-resources', { isOn: isTrue, noun: 'stop of all resources' }],
  ['is-managed', { isOn: value => !isTrue(value), noun: 'unmanaged state' }],
  ['target-role', { isOn: value => /^(?:stopped|unpromoted|slave)$/i.test(value), noun: 'stop or demotion' }],
] satisfies [string, Switch][]);

export const hasNotes = (kind: ObjectKind): boolean => kind === 'node' || kind === 'property';

/** The element name of the sets with an object's switches and notes. An agent can have a parameter `standby`. */
export function getStateSet(kind: ObjectKind): string {
  if (kind === 'property') return 'cluster_property_set';
  return kind === 'node' ? 'instance_attributes' : 'meta_attributes';
}

export const isSwitch = (name: string): boolean => SWITCHES.has(name);

function readValues(object: CrmObject | undefined): ReadonlyMap<string, string> {
  if (object === undefined) return new Map();
  const pairs = [object.element, ...object.element.children]
    .filter(({ name }) => name === getStateSet(object.kind))
    .flatMap(set => childrenNamed(set, 'nvpair'));
  return new Map(pairs.map(pair => [attribute(pair, 'name') ?? '', attribute(pair, 'value') ?? '']));
}

export const listEndedStates = ({ objects, remains }: Comparison): readonly Finding[] =>
  objects.flatMap(({ before, after }) => {
    if (before === undefined) return [];
    const { kind, id, element } = before;
    const end = (state: string): Finding =>
      createFinding('ended-state', { object: id, message: `this ends ${state}` });
    if (id === ROLL_SET) return end(`the progress of a roll (${id})`);
    if (kind === 'location') {
      const [resource = '', noun] = [attribute(element, 'rsc'), classifyId(id)];
      return noun && remains(resource)
        ? end(`a ${noun === 'prefer' || noun === 'other' ? 'move' : noun} of ${resource} (${id})`)
        : [];
    }
    if (after === undefined && !isAttributeSet(kind) && !remains(id)) return [];
    return [...readValues(before)].flatMap(([name, value]) => {
      const [state, newValue] = [SWITCHES.get(name), readValues(after).get(name)];
      if (!state?.isOn(value) || (newValue !== undefined && state.isOn(newValue))) return [];
      return end(`the ${state.noun} of ${isAttributeSet(kind) ? 'the cluster' : id} (${name}=${value})`);
    });
  });

interface ChangedNote {
  readonly owner: CrmObject;
  readonly name: string;
  readonly value: string | undefined;
  readonly newValue: string | undefined;
}

/** The notes of a deleted node go with it. */
export const listChangedNotes = (objects: readonly ChangedObject[]): readonly ChangedNote[] =>
  objects.flatMap(({ before, after }) => {
    const owner = before ?? after;
    if (owner === undefined || !hasNotes(owner.kind) || (owner.kind === 'node' && after === undefined))
      return [];
    const [values, newValues] = [readValues(before), readValues(after)];
    return [...new Set([...values.keys(), ...newValues.keys()])]
      .filter(name => isAgentNote(name) && values.get(name) !== newValues.get(name))
      .map(name => ({ owner, name, value: values.get(name), newValue: newValues.get(name) }));
  });

export const nameNote = ({ owner, name }: ChangedNote): string =>
  owner.kind === 'node' ? `${name} of ${owner.id}` : name;

/** An old text can also bring back a note that its agent has deleted. */
export function listRewoundNotes({ before, objects, remains }: Comparison): readonly Finding[] {
  const hasAgents = before.resources.some(({ id, flags }) => !flags.fenceDevice && remains(id));
  const notes = listChangedNotes(objects)
    .filter(({ value }) => hasAgents || value !== undefined)
    .map(note => [
      note.owner.id,
      note.newValue === undefined
        ? `deletes the agent's note ${nameNote(note)}`
        : `sets the agent's note ${nameNote(note)} from ${note.value ?? 'nothing'} to ${note.newValue}`,
    ]);
  const constraints = objects
    .filter(change => hasAgents && change.before === undefined && isAgentConstraint(change.id))
    .map(({ id }) => [id, `adds the agent's constraint ${id}`]);
  return [...notes, ...constraints].map(([object = '', change]) =>
    createFinding('rewound-note', {
      object,
      message: `this ${change}; a replica with old data can then become the primary`,
    }),
  );
}
