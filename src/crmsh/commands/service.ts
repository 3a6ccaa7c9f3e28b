/** The level `service`, whose commands act on all parts of a service: see `core/cib/service-parts.ts`. */

import { schedule } from '../../core/scheduler/schedule.ts';
import { findPlaces } from '../../planning/places.ts';
import { formatServiceLines, summarizeServices } from '../../planning/service-list.ts';
import { hostTime } from '../../system/clock.ts';
import type { Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';

async function printServices(session: Session, { asJson }: { readonly asJson: boolean }): Promise<boolean> {
  const cib = await session.queryCib();
  if (cib === undefined) return false;

  const { status, cluster } = schedule({ cib, ...hostTime() });
  const services = summarizeServices(status, findPlaces(cluster));
  if (asJson) session.writeLine(JSON.stringify({ services }, undefined, 2));
  else if (services.length === 0)
    session.info('the cluster has no service; "crm script list" shows the recipes');
  else session.writeLine(formatServiceLines(services).join('\n'));
  return true;
}

export const SERVICE_LEVEL: Level = {
  name: 'service',
  commands: {
    list: {
      usage: '[--json]',
      summary: 'show each service in one line: its state, its node, its address and its spare nodes',
      hasPlan: true,
      disturbsProcedures: false,
      help: `A service is a resource with its members, the addresses that are tied to it, and its watches and gates.
"serves" means that its check-url answers; a service without one "runs".`,
      run: (session, { words }) => printServices(session, { asJson: words.includes('--json') }),
      complete: () => ['--json'],
    },
  },
};
