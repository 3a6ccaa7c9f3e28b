/** `resource log`. */

import { instant } from '../../core/base/time.ts';
import { listPostgresqlDatabases } from '../../core/health/databases.ts';
import { decodeTaskAnswer } from '../../core/messages/node-tasks.ts';
import { nodeName, resourceId } from '../../core/model/names.ts';
import { describeEmptyLog, describeLog } from '../../core/report/log-text.ts';
import { formatDateTime } from '../../core/report/status/operation-text.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { chooseLogPlace } from '../../planning/services/resource-log.ts';
import { hostTime } from '../../system/clock.ts';
import type { Session } from '../session/session.ts';

export async function showResourceLog(session: Session, id: string, givenNode?: string): Promise<boolean> {
  if (session.usesCibFile) return session.error('a shadow CIB or a CIB file has no logs');
  const cib = await session.queryCib();
  const status = cib && readClusterStatus({ cib, ...hostTime() });
  const place = status && session.accept(chooseLogPlace(status, id, givenNode));
  if (status === undefined || place === undefined) return false;

  const { resource, node } = place;
  const reply = await session.request({ kind: 'log', resource: resourceId(resource), node: nodeName(node) });
  const log = reply.ok && reply.output !== undefined ? decodeTaskAnswer(reply.output) : undefined;
  if (log?.kind !== 'log')
    return session.error(
      `no log of ${resource} on ${node}: ${reply.ok ? 'the reply is empty' : reply.message}`,
    );

  // The agent of PostgreSQL prints only the reason of a failure.
  const database = listPostgresqlDatabases(status).find(({ server }) => server === resource);
  if (database === undefined || log.lines.length > 0) {
    session.writeLine(`${describeLog({ resource, node, unit: log.unit, isCut: log.isCut })}:`);
    for (const { time, text } of log.lines)
      session.writeLine(`${formatDateTime(instant(time), status.timeZone)}  ${text}`.trimEnd());
    if (log.lines.length === 0) session.writeLine(describeEmptyLog(log.unit));
  }
  if (database !== undefined)
    await (await import('../postgresql/server-log.ts')).printServerLog(session, database.primitive, node);

  const others = place.members.filter(member => member !== resource);
  if (others.length > 0)
    session.info(`the other members of ${id} have logs of their own: ${others.join(', ')}`);
  return true;
}
