/**
 * The real CIB manager as a finite automaton. Equal states are one object, and each step of a state with an event is
 * computed once, so that a search through millions of steps mostly reads tables.
 */
import { expectDefined } from '../../src/core/base/assert.ts';
import { Random } from '../../src/core/base/random.ts';
import { instant, milliseconds } from '../../src/core/base/time.ts';
import { fingerprintOf } from '../../src/core/cib/digest.ts';
import type { Lineage } from '../../src/core/cib/lineage.ts';
import * as manager from '../../src/core/daemons/cib-manager/cib-manager.ts';
import { type NodeName, nodeId } from '../../src/core/model/names.ts';
import type { XmlElement } from '../../src/core/xml/element.ts';
import { TEST_HOST } from '../support/machines/host-properties.ts';

/** A value of which only one copy exists. */
export interface Unique<Value> {
  readonly id: number;
  readonly value: Value;
}

const idsByContent = new Map<string, number>();
const idsByObject = new WeakMap<object, number>();

/** Equal values get the same text. It is short, because each object in them is replaced by a number. */
function describe(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  let id = idsByObject.get(value);
  if (id === undefined) {
    const content = describeContent(value);
    id = idsByContent.get(content) ?? idsByContent.size;
    idsByContent.set(content, id);
    idsByObject.set(value, id);
  }
  return `#${id}`;
}

function describeContent(value: object): string {
  if ('children' in value) return fingerprintOf(value as XmlElement);
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  const parts = entries.map(([key, field]) => `${key}=${describe(field)}`);
  return (value instanceof Map ? parts.sort() : parts).join();
}

function createTable<Value>(): (value: Value) => Unique<Value> {
  const table = new Map<string, Unique<Value>>();
  return value => {
    const key = describe(value);
    const unique = table.get(key) ?? { id: table.size, value };
    table.set(key, unique);
    return unique;
  };
}

export interface Disk {
  readonly cib: XmlElement;
  readonly lineage: Lineage;
}

export interface Process {
  readonly name: NodeName;
  readonly state: manager.State;
  /** The status under `/run`. `undefined`: the scenario has no restarts, so that the file would only add states. */
  readonly saved: readonly XmlElement[] | undefined;
  /** The store that has not finished. */
  readonly store: { readonly effect: number; readonly disk: Disk } | undefined;
}

/** `seed` makes the ids of rounds differ. */
export type Input = manager.Event & { readonly seed?: number };

export const uniqueDisk = createTable<Disk>();
export const uniqueProcess = createTable<Process>();
export const uniqueInput = createTable<Input>();

export interface Transition {
  readonly process: Unique<Process>;
  readonly messages: readonly { readonly to: NodeName | undefined; readonly input: Unique<Input> }[];
  /** Requests of clients that were answered with success, and not as provisional. */
  readonly confirmed: readonly number[];
}

/** Time stands still. Only a `tick` is later, by less than any timeout. */
const [NOW, TICK] = [instant(1), instant(1000)];

const transitions = new Map<Unique<Process>, Map<Unique<Input>, Transition>>();

export function stepProcess(process: Unique<Process>, input: Unique<Input>): Transition {
  const byInput = transitions.get(process) ?? new Map<Unique<Input>, Transition>();
  const known = byInput.get(input);
  if (known !== undefined) return known;
  const transition = computeTransition(process.value, input.value);
  transitions.set(process, byInput.set(input, transition));
  return transition;
}

function computeTransition({ name, state, store, saved }: Process, input: Input): Transition {
  const env = {
    now: input.kind === 'tick' ? TICK : NOW,
    node: { id: nodeId(name), name },
    random: new Random(input.seed ?? ('body' in input ? state.lineage.term + 100 : 0)),
    // The clocks must not order the terms: that of n1 is always ahead of its term, the others are behind.
    host: { ...TEST_HOST, clockOffset: milliseconds(name === 'n1' ? state.lineage.term + 10 : 0) },
    validate: () => [],
  };
  const [next, effects] = manager.step(state, input, env);
  const messages: Transition['messages'][number][] = [];
  const confirmed: number[] = [];
  let nextSaved = saved;
  let nextStore = input.kind === 'cib-stored' ? undefined : store;
  for (const effect of effects) {
    if ((effect.kind === 'send' || effect.kind === 'multicast') && effect.message.to === 'cib') {
      const message = uniqueInput({ kind: 'message', from: name, body: effect.message.body });
      messages.push({ to: effect.kind === 'send' ? effect.to : undefined, input: message });
    } else if (effect.kind === 'store-cib') {
      nextStore = { effect: 1, disk: { cib: effect.cib, lineage: effect.lineage } };
    } else if (effect.kind === 'save-status' && effect.content !== undefined) {
      nextSaved &&= [effect.content];
    } else if (effect.kind === 'reply' && effect.reply.ok && !effect.reply.provisional)
      confirmed.push(effect.request);
  }
  return {
    process: uniqueProcess({
      name,
      state: dropDetails(next, saved !== undefined),
      store: nextStore,
      saved: nextSaved,
    }),
    messages,
    confirmed,
  };
}

/** Removes the fields that only save messages or time, and the numbers of stores, of which one runs at a time. */
const dropDetails = (state: manager.State, savesStatus: boolean): manager.State => ({
  ...state,
  savedStatus: savesStatus ? state.savedStatus : undefined,
  unshared: undefined,
  droppedChanges: undefined,
  progressRequest: undefined,
  checkAt: undefined,
  expectedWriters: undefined,
  nextEffect: 1,
  storing: state.storing && { ...state.storing, effect: 1, startedAt: NOW },
});

const started = new Map<string, Unique<Process>>();

/** A new `pacemakerd` that has read this disk, and the status under `/run`. */
export function startProcess(name: NodeName, disk: Unique<Disk>, saved?: Process['saved']): Unique<Process> {
  const key = `${name} ${disk.id} ${describe(saved)}`;
  if (!started.has(key)) {
    const process = uniqueProcess({ name, state: manager.initial, store: undefined, saved });
    const input = uniqueInput({ kind: 'started', ...disk.value, status: saved ?? [], problems: [] });
    started.set(key, stepProcess(process, input).process);
  }
  return expectDefined(started.get(key), 'a process');
}
