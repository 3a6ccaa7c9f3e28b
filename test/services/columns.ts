/**
 * The columns of the table: the everyday commands, alone and in sequences. In a line, HERE is the node that serves, THERE another one,
 * PROGRAM and ADDRESS are parts of the service `svc`, and FILE is a path.
 */

import type { Effect } from '../../src/crmsh/session/command.ts';
import { loadLevel } from '../../src/crmsh/shell/levels.ts';

/** A *door* is a program by which an administrator reaches the cluster. */
export const DOORS = ['crm', 'crm_resource', 'api', 'pcs'] as const;
export type Door = (typeof DOORS)[number];

/** One command, as each door spells it. */
export type Call = { readonly crm: string } & Partial<Record<Door, string>>;

export interface Column {
  readonly name: string;
  /** Its first two words name the command of the shell. */
  readonly call: Call;
  /** Default: the one that the command declares. `first`: the service has its first configuration again, and serves. */
  readonly effect?: Effect | 'away' | 'first';
  /** These run in the shell first. */
  readonly before?: readonly Call[];
  /** This part has failed on all nodes first, and its cause is repaired. */
  readonly broken?: 'program' | 'address';
  /** These bring the first configuration back, through the same door if it has them. */
  readonly inverse?: readonly Call[];
  /** The monitoring must warn afterwards. */
  readonly warns?: true;
  /** The failures on other nodes may stay, as after the one attempt of a retry. The service then lacks its spare nodes. */
  readonly keepsFailures?: true;
}

const inShell = (crm: string): Call => ({ crm });

const createSwitch = (verb: string, pair: string, pcs: string): Call => ({
  crm: `resource ${verb} svc`,
  crm_resource: `-r svc --meta -p ${pair.replace('=', ' -v ')}`,
  api: `resources/svc/${verb}`,
  pcs: `resource ${pcs} svc`,
});

const createAction = (verb: string, node?: string): Call => ({
  crm: `resource ${verb} svc${node ? ` ${node}` : ''}`,
  crm_resource: `--${verb} -r svc${node ? ` -N ${node}` : ''}`,
  api: `resources/svc/${verb}${node ? `?node=${node}` : ''}`,
});

const createStep = (verb: string): Call => ({ crm: `resource ${verb} svc`, api: `resources/svc/${verb}` });
const createNodeStep = (verb: string): Call => ({ crm: `node ${verb} HERE`, api: `nodes/HERE/${verb}` });

const STOP = createSwitch('stop', 'target-role=Stopped', 'disable');
const START = createSwitch('start', 'target-role=Started', 'enable');
const UNMANAGE = createSwitch('unmanage', 'is-managed=false', 'unmanage');
const MANAGE = createSwitch('manage', 'is-managed=true', 'manage');
const MOVE = createAction('move', 'THERE');
const BAN = createAction('ban', 'HERE');
const CLEAR = createAction('clear');
const SWITCHOVER = {
  crm: 'resource switchover svc THERE --watch 2s',
  api: 'resources/svc/switchover?node=THERE',
};
const DRAIN = { crm: 'node drain HERE --watch 2s', api: 'nodes/HERE/drain' };
const ONLINE = createNodeStep('online');
const MAINTENANCE = inShell('resource maintenance svc on');
const END_MAINTENANCE = inShell('resource maintenance svc off');
const createScaling = (copies: number): Call => ({
  crm: `service scale svc ${copies}`,
  api: `services/svc/scale?copies=${copies}`,
});
const REMOVE = { crm: 'service remove svc', api: 'services/svc/remove' };
const DELETE = { crm: 'configure delete svc', api: 'resources/svc/delete', pcs: 'resource delete svc' };
const [RENAME, RENAME_BACK] = ['svc new', 'new svc'].map(ids => inShell(`configure rename ${ids}`));
const UNDO = inShell('configure undo');
const [EXPORT, APPLY] = ['export FILE', 'apply FILE'].map(inShell);
const [BACKUP, RESTORE] = ['cluster backup FILE', 'cluster restore FILE -y'].map(inShell);
const STOP_PROGRAM = inShell('resource stop PROGRAM');
const STOP_ADDRESS = inShell('resource stop ADDRESS');

const STATES: readonly Column[] = [
  { name: 'stop', call: STOP, inverse: [START] },
  { name: 'refresh', call: createStep('refresh'), effect: 'same' },
  { name: 'demote', call: createStep('demote'), inverse: [createStep('promote')] },
  { name: 'maintenance', call: MAINTENANCE, inverse: [END_MAINTENANCE] },
  { name: 'unmanage', call: UNMANAGE, inverse: [MANAGE] },
];

const MOVES: readonly Column[] = [
  { name: 'move', call: MOVE, inverse: [CLEAR] },
  { name: 'move away', call: createAction('move'), effect: 'away', inverse: [CLEAR] },
  { name: 'switchover', call: SWITCHOVER },
  {
    name: 'maintenance, standby',
    before: [MAINTENANCE],
    call: inShell('node standby HERE'),
    effect: 'same',
    inverse: [ONLINE, END_MAINTENANCE],
  },
];

const ON_NODES: readonly Column[] = [
  { name: 'standby', call: createNodeStep('standby'), inverse: [ONLINE] },
  { name: 'drain', call: DRAIN, inverse: [ONLINE] },
  {
    name: 'rebalance',
    before: [inShell('resource switchover other HERE --watch 0')],
    call: { crm: 'cluster rebalance --watch 2s', api: 'cluster/rebalance' },
  },
  { name: 'node maintenance', call: inShell('node maintenance HERE'), inverse: [inShell('node ready HERE')] },
  {
    name: 'move, drain',
    before: [MOVE],
    call: inShell('node drain THERE --watch 2s'),
    effect: 'up',
    inverse: [inShell('node online THERE'), CLEAR],
  },
];

const ON_PARTS: readonly Column[] = [
  { name: 'stop the program', call: STOP_PROGRAM, effect: 'idle', inverse: [START] },
  { name: 'stop the address', call: STOP_ADDRESS, effect: 'idle', warns: true, inverse: [START] },
  { name: 'stop the address, start', before: [STOP_ADDRESS], call: { crm: START.crm, api: START.api } },
  { name: 'move the address', call: inShell('resource move ADDRESS THERE'), inverse: [CLEAR] },
  { name: 'ban the address', call: inShell('resource ban ADDRESS HERE'), effect: 'away', inverse: [CLEAR] },
];

/** These act on the named resource alone, or take the path of another column. */
const PLAIN: readonly Column[] = [
  { name: 'restart', call: createAction('restart') },
  { name: 'maintenance on', call: inShell('maintenance on svc'), inverse: [inShell('maintenance off svc')] },
  { name: 'ban', call: BAN, inverse: [CLEAR] },
  { name: 'restart the program', call: inShell('resource restart PROGRAM') },
  { name: 'switch the address over', call: inShell('resource switchover ADDRESS THERE --watch 2s') },
];

const EDITS: readonly Column[] = [
  { name: 'rename', call: RENAME, inverse: [RENAME_BACK] },
  { name: 'stop, rename', before: [STOP], call: RENAME, effect: 'off', inverse: [RENAME_BACK, START] },
  { name: 'scale', call: createScaling(3), inverse: [createScaling(2)] },
  { name: 'remove', call: REMOVE },
  { name: 'move, remove', before: [BAN], call: inShell(REMOVE.crm) },
  { name: 'delete', call: inShell(DELETE.crm) },
  { name: 'stop, delete', before: [STOP], call: DELETE },
  { name: 'export, apply', before: [EXPORT], call: APPLY, effect: 'same' },
  { name: 'export, stop, apply', before: [EXPORT, STOP], call: APPLY, effect: 'off', inverse: [START] },
  { name: 'export, remove, apply', before: [EXPORT, REMOVE], call: APPLY, effect: 'first' },
  { name: 'backup, remove, restore', before: [BACKUP, REMOVE], call: RESTORE, effect: 'first' },
  { name: 'backup, stop, restore', before: [BACKUP, STOP], call: RESTORE, effect: 'first' },
];

/** An undo looks at all earlier changes, so these get a new cluster. */
export const UNDOS: readonly Column[] = [
  { name: 'stop, undo', call: inShell(STOP.crm), inverse: [UNDO] },
  { name: 'remove, undo', call: inShell(REMOVE.crm), inverse: [UNDO] },
];

const CLEANUP: Column = { name: 'failed address, cleanup', broken: 'address', call: createAction('cleanup') };

const REPAIRS: readonly Column[] = [
  { name: 'failed program, cleanup', broken: 'program', call: inShell('resource cleanup svc') },
  { name: 'failed address, refresh', broken: 'address', call: createStep('refresh') },
  { name: 'failed address, retry', broken: 'address', call: createStep('retry'), keepsFailures: true },
];

/** In these, a verb gets the name of the service or of a part. */
export const NAME_COLUMNS: readonly Column[] = [...STATES, ...MOVES, ...ON_PARTS, CLEANUP];

export const COLUMNS: readonly Column[] = [
  ...NAME_COLUMNS,
  ...PLAIN,
  ...ON_NODES,
  ...EDITS,
  ...UNDOS,
  ...REPAIRS,
];

export const nameCommand = ({ crm }: Call): string => crm.split(' ', 2).join(' ');

export async function readEffect(call: Call): Promise<Effect | undefined> {
  const [level, name] = nameCommand(call).split(' ');
  return (await loadLevel(level)).commands[name]?.effect;
}
