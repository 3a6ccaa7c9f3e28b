/** The cells that are refused or fall short, by cause. Each cell that a cause covers must still have its complaint. */

import type { Door } from './columns.ts';
import type { Row } from './rows.ts';

export interface Cell {
  readonly row: Row;
  readonly column: string;
  readonly door: Door;
}

interface Cause {
  readonly reason: string;
  readonly covers: (cell: Cell) => boolean;
  readonly complaint: RegExp;
}

const isClone = ({ shape }: Row): boolean => shape !== 'primitive' && shape !== 'group';
const hasFurtherTops = (row: Row): boolean => row.hasSeparateAddress || row.watches.length > 0;
const servesEverywhere = (row: Row): boolean => isClone(row) && row.address === undefined;
const isPacemakerDoor = (door: Door): boolean => door === 'crm_resource' || door === 'pcs';

const REFUSALS: readonly Cause[] = [
  {
    reason: 'only a promotable clone has a primary',
    covers: ({ row, column }) => column === 'demote' && !row.shape.startsWith('primar'),
    complaint: /^refused: .*not a promotable clone/,
  },
  {
    reason: 'the move of the API needs a node',
    covers: ({ column, door }) => column === 'move away' && door === 'api',
    complaint: /^refused: .*move needs a node/,
  },
  {
    reason: 'a service that serves on all nodes has no node to leave',
    covers: ({ row, column, door }) =>
      servesEverywhere(row) && (column === 'switchover' || (column === 'move away' && door !== 'api')),
    complaint: /^refused: .*(?:several nodes at once|active in [23] locations)/,
  },
  {
    reason: 'as in crmsh, a running resource is neither renamed nor deleted',
    covers: ({ column }) => column === 'rename' || column === 'delete',
    complaint: /^refused: .*is active on node/,
  },
  {
    reason: 'a replicated server cannot start outside its clone',
    covers: ({ row, column, door }) =>
      column === 'stop, delete' &&
      door !== 'pcs' &&
      /ocf:pacemaker:(?:MariaDB|PostgreSQL|Redis)/.test(row.text),
    complaint: /^refused: .*crm service remove svc/s,
  },
];

const AS_IN_CRMSH: readonly Cause[] = [
  {
    reason: 'the deletion of a group or a clone keeps its members; "service remove" deletes all',
    covers: ({ row, column, door }) =>
      column === 'stop, delete' &&
      door !== 'pcs' &&
      row.shape !== 'primitive' &&
      !/ocf:pacemaker:(?:MariaDB|PostgreSQL|Redis)/.test(row.text),
    complaint: /^left: /,
  },
  {
    reason: 'a named member stops alone, so an address before it continues',
    covers: ({ row, column }) =>
      column === 'stop the program' &&
      row.shape === 'group' &&
      row.address !== undefined &&
      row.parts.at(-1) === row.program,
    complaint: /^the address is up without its program/,
  },
  {
    reason: 'a named member stops alone, so an address after it is down',
    covers: ({ row, column }) =>
      column === 'stop the program' && row.shape === 'group' && row.parts.at(-1) !== row.program,
    complaint: /svc-ip is down/,
  },
];

const BY_DESIGN: readonly Cause[] = [
  {
    reason: 'neither an export nor the history has the command lines of a gate, which can contain a password',
    covers: ({ row, column }) =>
      row.parts.includes('svc-gate') && (column === 'remove, undo' || column === 'export, remove, apply'),
    complaint: /the value is hidden|^it does not serve$/,
  },
];

/** Scripts and agents rely on it that these tools change only the resource that they name. */
const AS_IN_PACEMAKER: readonly Cause[] = [
  {
    reason: 'the other parts stay managed',
    covers: ({ row, column, door }) => isPacemakerDoor(door) && column === 'unmanage' && hasFurtherTops(row),
    complaint: /^the cluster still acts/,
  },
  {
    reason: 'the address keeps its failures',
    covers: ({ row, column, door }) =>
      isPacemakerDoor(door) && column === 'failed address, cleanup' && row.hasSeparateAddress,
    complaint: /^it does not serve$|^CLUSTER WARN: svc-\w+.* down/,
  },
  {
    reason: 'the move of a clone does not move its address',
    covers: ({ row, column, door }) =>
      isPacemakerDoor(door) &&
      /^move(?: away)?$/.test(column) &&
      row.shape === 'clone' &&
      row.address !== undefined,
    complaint: /^it does not serve on the named node|^refused: .*active in 3 locations/,
  },
  {
    reason: 'the constraint of a move has no condition',
    covers: ({ row, column, door }) =>
      isPacemakerDoor(door) && column === 'move' && !isClone(row) && row.watches.length > 0,
    complaint: /^no longer survives: svc-carrier=0$/,
  },
  {
    reason: 'the deletion leaves the other parts',
    covers: ({ row, column, door }) => door === 'pcs' && column === 'stop, delete' && hasFurtherTops(row),
    complaint: /^left: |^still running: |^the address is up without its program/,
  },
];

export const ACCEPTED: readonly Cause[] = [...REFUSALS, ...AS_IN_CRMSH, ...BY_DESIGN, ...AS_IN_PACEMAKER];
