/** The everyday commands on resources and nodes, as data. */
export const RESOURCE_VERBS = [
  'start',
  'stop',
  'restart',
  'move',
  'ban',
  'clear',
  'promote',
  'demote',
  'manage',
  'unmanage',
  'cleanup',
  'refresh',
  'retry',
  'delete',
] as const;
export const NODE_VERBS = ['standby', 'online', 'maintenance', 'ready', 'fence', 'confirm'] as const;
/** `suspend` is the standby of a ticket. */
export const TICKET_VERBS = ['grant', 'revoke', 'suspend', 'activate'] as const;
/** `remove` deletes a service with all its parts, and `scale` sets the number of its copies. `capacity` gives the nodes their capacities. */
export const VERBS = [
  ...RESOURCE_VERBS,
  'remove',
  'scale',
  'capacity',
  ...NODE_VERBS,
  ...TICKET_VERBS,
] as const;
export type Verb = (typeof VERBS)[number];

export interface Step {
  readonly verb: Verb;
  /** Id of the resource or ticket, or name of the node. `delete` accepts any object, a user as `acl_target NAME`, and `capacity` only `memory`. */
  readonly subject: string;
  /** The node for `move`, `ban`, `restart`, `cleanup`, `refresh` and `capacity`. */
  readonly node?: string | undefined;
  /** Restricts a `move` or `ban` to the primary of a promotable clone. */
  readonly role?: 'Promoted' | undefined;
  /** The lifetime for `move` and `ban`; 0: without an end. */
  readonly lifetimeMs?: number | undefined;
  /** The number for `scale`. */
  readonly copies?: number | undefined;
}

export const DEFAULT_LIFETIME_MS = 3_600_000;

/** The attribute of a resource or a node that each of these verbs sets. */
export const VERB_ATTRIBUTES = {
  start: { name: 'target-role', value: 'Started' },
  stop: { name: 'target-role', value: 'Stopped' },
  promote: { name: 'target-role', value: 'Promoted' },
  demote: { name: 'target-role', value: 'Unpromoted' },
  manage: { name: 'is-managed', value: 'true' },
  unmanage: { name: 'is-managed', value: 'false' },
  standby: { name: 'standby', value: 'on' },
  online: { name: 'standby', value: 'off' },
  maintenance: { name: 'maintenance', value: 'true' },
  ready: { name: 'maintenance', value: 'false' },
} as const;
export type AttributeVerb = keyof typeof VERB_ATTRIBUTES;

export const isAttributeVerb = (verb: Verb): verb is AttributeVerb => Object.hasOwn(VERB_ATTRIBUTES, verb);

export const isResourceVerb = (verb: Verb): boolean => RESOURCE_VERBS.some(other => other === verb);

export const isNodeVerb = (verb: Verb): boolean => NODE_VERBS.some(other => other === verb);

export const isTicketVerb = (verb: Verb): verb is (typeof TICKET_VERBS)[number] =>
  TICKET_VERBS.some(other => other === verb);

/** These steps leave the configuration as it is: they are requests to the daemons. */
export const isRequest = ({ verb }: Step): boolean =>
  ['restart', 'cleanup', 'refresh', 'retry', 'fence', 'confirm'].includes(verb) || isTicketVerb(verb);

const TICKET_OPTIONS = {
  grant: '--grant --force',
  revoke: '--revoke --force',
  suspend: '--standby',
  activate: '--activate',
} as const;

/** The command of the shell with the same effect. */
export function formatStep(step: Step): string {
  const { verb, subject, node, role, lifetimeMs = DEFAULT_LIFETIME_MS } = step;
  if (isTicketVerb(verb)) return `crm_ticket --ticket ${subject} ${TICKET_OPTIONS[verb]}`;
  if (verb === 'confirm') return `stonith_admin --confirm ${subject}`;
  if (verb === 'remove') return `crm service remove ${subject}`;
  if (verb === 'scale') return `crm service scale ${subject} ${step.copies}`;
  if (verb === 'capacity') return `crm cluster capacity${node === undefined ? '' : ` ${node}`}`;
  const level = verb === 'delete' ? 'configure' : isNodeVerb(verb) ? 'node' : 'resource';
  const lifetime =
    (verb === 'move' || verb === 'ban') && lifetimeMs > 0 && `PT${Math.ceil(lifetimeMs / 60_000)}M`;
  if (role !== undefined)
    return `crm_resource --${verb} --promoted -r ${subject} -N ${node}${lifetime ? ` --lifetime ${lifetime}` : ''}`;
  const word = subject.includes(' ') ? `'${subject}'` : subject;
  return ['crm', level, verb, word, node, lifetime].filter(Boolean).join(' ');
}

/** Reads `move web node2`, with or without `crm resource` or `crm node` before it. */
export function parseStep(command: string): Step | undefined {
  const [word, subject, node] = command
    .trim()
    .replace(/^(?:crm )?(?:resource |node )?/, '')
    .split(/\s+/);
  const verb = [...RESOURCE_VERBS, ...NODE_VERBS].find(other => other === word);
  return verb === undefined || subject === undefined ? undefined : { verb, subject, ...(node && { node }) };
}
