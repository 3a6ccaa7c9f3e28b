/** The level `service`, whose commands act on all parts of a service: see `core/cib/service-parts.ts`. */

import { schedule } from '../../core/scheduler/schedule.ts';
import { findPlaces } from '../../planning/base/places.ts';
import { formatServiceLines, summarizeServices } from '../../planning/services/service-list.ts';
import { hostTime } from '../../system/clock.ts';
import { completeService } from '../cib/complete-service.ts';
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
  else session.writeLine(formatServiceLines(services, status.timeZone).join('\n'));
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
"serves" means that its check-url answers; a service without one "runs". A job also has its last run and its next due time.`,
      run: (session, { words }) => printServices(session, { asJson: words.includes('--json') }),
      complete: () => ['--json'],
    },
    run: {
      usage: 'SERVICE [--plan]',
      summary: 'run a job now, on the node that has its timer, and wait for its result',
      effect: 'on-hosts',
      hasPlan: false,
      isProcedure: true,
      disturbsProcedures: true,
      help: `The command fails if the run fails or is cut off, and refuses if the job is running. The due times of the timer stay.`,
      run: async (session, { words: [, ...words] }) => (await import('./run-job.ts')).runJob(session, words),
      complete: completeService,
    },
    remove: {
      usage: 'SERVICE',
      summary: 'stop a service, and delete it with its addresses, watches, gates and constraints',
      effect: 'gone',
      hasPlan: true,
      disturbsProcedures: true,
      help: `Each address, watch or gate that anything else uses stays. So do storage outside the service's group, the notes
of agents, and all files on the hosts. The command refuses if another service needs this one, or would be stopped or moved.
With the id of a watch or a gate, it removes only that, and the rules that follow it.`,
      run: async (session, { words: [, id] }) =>
        id === undefined
          ? session.error('usage: remove SERVICE')
          : (await import('./remove-service.ts')).removeService(session, id),
      complete: completeService,
    },
    scale: {
      usage: 'SERVICE NUMBER',
      summary: 'change the number of copies of an application, without a restart of the others',
      effect: 'scaled',
      hasPlan: true,
      disturbsProcedures: true,
      help: `For the recipe application with copies=, and for any clone with clone-max and without a primary.
If a file sets the number, the next "crm apply" resets it.`,
      run: async (session, { words: [, ...words] }) =>
        (await import('./scale-service.ts')).scaleService(session, words),
      complete: completeService,
    },
    set: {
      usage: 'SERVICE NAME=VALUE …',
      summary: 'change settings of a replicated PostgreSQL on all nodes, without a restart of its primary',
      effect: 'on-hosts',
      hasPlan: true,
      disturbsProcedures: true,
      help: `NAME= deletes a setting. A node that is offline gets it at its start. A value that a node refuses is taken back.
Unless a value has the context "user", the synchronous standby is restarted with it at once, and the value is taken back if that fails.`,
      run: async (session, { words: [, ...words] }) =>
        (await import('../postgresql/set-settings.ts')).setSettings(session, words),
      complete: completeService,
    },
  },
};
