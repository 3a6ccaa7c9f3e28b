import { compareRoles } from '../../model/role.ts';
import type { Change } from '../../scheduler/plan.ts';

/** The lines of the transition summary, with resources in columns. Unchanged resources and shutdowns have no line. */
export function changeLines(changes: readonly Change[]): readonly string[] {
  const shownChanges = changes.filter(({ kind }) => kind !== 'Leave' && kind !== 'Shutdown');
  const details = new Map(shownChanges.map(change => [change, formatDetail(change)]));
  const resources = shownChanges.filter(({ resource }) => resource !== undefined);
  const nameWidth = getColumnWidth(resources.map(({ subject }) => subject));
  const detailWidth = Math.max(0, ...resources.map(change => details.get(change)?.length ?? 0));
  return shownChanges.map(change =>
    change.resource === undefined
      ? nodeLine(change)
      : [
          `${change.kind.padEnd(8)}   ${change.subject.padEnd(nameWidth)}   `,
          `( ${(details.get(change) ?? '').padStart(Math.max(detailWidth, 5))} )${formatReason(change)}`,
        ].join(''),
  );
}

function getColumnWidth(names: readonly string[]): number {
  const longest = Math.max(0, ...names.map(name => name.length));
  return longest > 5 ? longest + 2 : 5;
}

function nodeLine(change: Change): string {
  const { reason } = change;
  return `${formatNodeTask(change)} ${formatChangedNode(change)}${reason === undefined ? '' : ` '${reason}'`}`;
}

export const formatNodeTask = ({ kind, fencing }: Change): string =>
  kind === 'Fence' ? `Fence (${fencing ?? 'reboot'})` : kind;

/** The name of the node; of a guest node also its container. */
export function formatChangedNode({ subject, node }: Change): string {
  const container = node?.connection?.launcher?.id;
  return container === undefined ? subject : `${subject} (resource: ${container})`;
}

function formatReason({ reason, blocked }: Change): string {
  if (reason === undefined) return blocked ? '  blocked' : '';
  return `  due to ${reason}${blocked ? ' (blocked)' : ''}`;
}

/** The old and the new node, and the roles if they differ or if one of them is Promoted or Unpromoted. */
function formatDetail({ from, to, fromRole = 'Unknown', toRole = 'Unknown' }: Change): string {
  const withRole = compareRoles(fromRole, 'Started') > 0 || compareRoles(toRole, 'Unpromoted') > 0;
  if (from === undefined) return withRole ? `${fromRole} -> ${toRole} ${to}` : `${to}`;
  if (to === undefined) return withRole ? `${fromRole} ${from}` : from;
  if (fromRole !== toRole) {
    return from === to ? `${fromRole} -> ${toRole} ${to}` : `${fromRole} ${from} -> ${toRole} ${to}`;
  }
  if (from === to) return withRole ? `${fromRole} ${to}` : to;
  return withRole ? `${from} -> ${to} ${fromRole}` : `${from} -> ${to}`;
}
