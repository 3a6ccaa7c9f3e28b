/**
 * The two agents for Redis cannot read each other's record. After a mere edit, the scheduler would restart all servers, and the next
 * agent could not tell a stale copy from the primary. The recipe's change-over writes the record first.
 */
import { isRedisCopy, isStockRedis } from '../../core/health/redis.ts';
import { formatScript } from '../../core/redis/attributes.ts';
import { getDisplayId } from '../../core/report/status/resource-properties.ts';
import type { Comparison } from './comparison.ts';
import { createFinding, type Finding } from './finding.ts';

export const listSwappedAgents = ({ before, after }: Comparison): readonly Finding[] =>
  after.resources.flatMap(({ id, children: [next] }) => {
    const [present] = before.resourceById.get(id)?.children ?? [];
    if (present === undefined || next === undefined) return [];

    const object = getDisplayId(next);
    const refuse = (message: string): Finding => createFinding('swapped-agent', { object, message });
    if (isStockRedis(present) && isRedisCopy(next))
      return refuse(
        `${object} would restart without a record of its primary; "${formatScript('redis', id)}" changes the agent safely`,
      );
    if (isRedisCopy(present) && isStockRedis(next))
      return refuse(
        `${object} would get the agent of the distribution, which can promote a stale copy; keep the line of "crm configure show ${object}"`,
      );
    return [];
  });
