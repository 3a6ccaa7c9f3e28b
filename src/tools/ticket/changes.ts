/** The changes of a ticket that the command line of `crm_ticket` requests. */
import type { CommandLine } from '../shared/command-line.ts';
import { ToolError } from '../shared/tool.ts';
import type { definition } from './definition.ts';

type TicketCommandLine = CommandLine<typeof definition.options>;

export interface TicketChanges {
  readonly setAttributes: ReadonlyMap<string, string>;
  readonly removedAttributes: ReadonlySet<string>;
  /** A name without a value, or a value without a name: `--set-attr` and `--attr-value` belong together, in either order. */
  readonly incompletePair: { readonly name?: string; readonly value?: string };
}

const STATES = {
  grant: { name: 'granted', value: 'true' },
  revoke: { name: 'granted', value: 'false' },
  standby: { name: 'standby', value: 'true' },
  activate: { name: 'standby', value: 'false' },
} as const;

/** Reads the options in their order, because the last one of two contradictory options counts. */
export function readChanges({ values, givenOptions }: TicketCommandLine): TicketChanges {
  const setAttributes = new Map<string, string>();
  const remaining = { 'set-attr': [...values['set-attr']], 'attr-value': [...values['attr-value']] };
  let name: string | undefined;
  let value: string | undefined;
  for (const option of givenOptions) {
    const state = Object.hasOwn(STATES, option) ? STATES[option as keyof typeof STATES] : undefined;
    if (state !== undefined) setAttributes.set(state.name, state.value);
    else if (option === 'set-attr') name = remaining[option].shift();
    else if (option === 'attr-value') value = remaining[option].shift();
    if (name === undefined || value === undefined) continue;
    setAttributes.set(name, value);
    name = undefined;
    value = undefined;
  }
  return {
    setAttributes,
    removedAttributes: new Set(values['delete-attr']),
    incompletePair: { ...(name === undefined ? {} : { name }), ...(value === undefined ? {} : { value }) },
  };
}

/** Refuses incomplete requests. Returns the id of the ticket to change. */
export function checkChanges(
  { setAttributes, removedAttributes, incompletePair: { name, value } }: TicketChanges,
  ticket: string | undefined,
): string {
  const hasChanges = setAttributes.size > 0 || removedAttributes.size > 0;
  if (!hasChanges && name === undefined) throw new ToolError('usage', 'Must supply a command');
  if (ticket === undefined) throw new ToolError('usage', 'Must supply ticket ID with -t');
  if (value !== undefined) throw new ToolError('usage', `Must supply attribute name with -S for -v ${value}`);
  if (name !== undefined) throw new ToolError('usage', `Must supply value with -v for -S ${name}`);
  return ticket;
}
