/** The buttons for resources and nodes. All of them add a step to the draft, except a retry, fencing and the grant or revocation of a ticket. */

import type { ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { stripInstanceNumber } from '../../core/model/names.ts';
import {
  DEFAULT_LIFETIME_MS,
  formatStep,
  isTicketVerb,
  type Step,
  type Verb,
} from '../../planning/base/steps.ts';
import { getStepAbility } from '../../planning/edits/abilities.ts';
import { propose, showEdit } from '../data/draft.ts';
import { backend, live, NoAnswerError, notice, useLive } from '../data/live.ts';
import { usePlanner, useSnapshot } from '../data/queries.ts';
import { type Selection, select, useSelection } from '../data/selection.ts';
import { Command } from '../parts/command.tsx';
import { Button, Choice, Field, Pending } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { Effects } from '../parts/effects.tsx';
import { useAbility } from '../parts/permitted.tsx';
import { DAY_MS } from '../parts/text.tsx';
import { showOnHosts } from './matrix-rows.ts';

const TITLES: Readonly<Record<Verb, string>> = {
  start: 'Start',
  stop: 'Stop',
  restart: 'Restart',
  move: 'Move',
  ban: 'Ban',
  clear: 'End moves and bans',
  promote: 'Promote',
  demote: 'Demote',
  manage: 'Manage',
  unmanage: 'Unmanage',
  cleanup: 'Clear the failure',
  refresh: 'Probe again',
  retry: 'Try now',
  delete: 'Delete',
  remove: 'Delete',
  scale: 'Copies',
  capacity: 'Set capacities',
  standby: 'Standby',
  online: 'End standby',
  maintenance: 'Maintenance',
  ready: 'End maintenance',
  fence: 'Fence',
  confirm: 'Confirm as off',
  grant: 'Grant',
  revoke: 'Revoke',
  suspend: 'Standby',
  activate: 'End standby',
};

/** These steps act at once, after the user has typed the name. */
const DANGERS: Readonly<Partial<Record<Verb, (subject: string) => string>>> = {
  fence: node => `${node} is reset at once, without a stop of its services.`,
  confirm: node => `If ${node} still runs, its services will run twice and can destroy their data.`,
  grant: ticket =>
    `If another site has ${ticket}, its services will run at both sites. Nothing here can check that.`,
  revoke: ticket =>
    `Without ${ticket}, its services are stopped, demoted or frozen, or their nodes are fenced. Its standby stops them in order.`,
};

const BOOTH_DANGERS = {
  grant:
    'booth refuses if another site has the ticket. But after a revocation, it does not wait for the services of that site: make sure that they have stopped.',
  revoke:
    'booth takes the ticket from the site that has it. Its services are then stopped, or their nodes fenced, and run at no site until you grant it again.',
};

/** On a phone, the panel covers the control that has opened it. So the focus follows. */
export function openPanel(place: Pick<Selection, 'resource' | 'node'>): void {
  flushSync(() => select({ page: '', ...place }));
  document.querySelector<HTMLElement>('.panel')?.focus();
}

export function selectSubject(subject: string): void {
  const isNode = live.get().overview?.nodes.some(({ name }) => name === subject);
  openPanel({ node: isNode ? subject : '', resource: isNode ? '' : subject });
}

/** An attempt interrupts nothing, so it needs no plan. */
function requestRetries(steps: readonly Step[]): void {
  backend.request('POST changes', { body: { steps } }).catch((error: Error) => notice.set(error.message));
}

/** `further` are retries or cleanups of other resources. */
export function startStep(step: Step, further: readonly Step[] = []): void {
  const { verb, node } = step;
  if (!live.get().abilities.includes(getStepAbility(step)))
    notice.set(`Your role does not permit “${verb}”.`);
  else if (verb === 'retry') requestRetries([step, ...further]);
  else if (DANGERS[verb] !== undefined) dialogStore.set(<DangerDialog {...step} />);
  else if ((verb === 'move' || verb === 'ban') && node === undefined)
    dialogStore.set(<MoveDialog {...step} />);
  else if (verb === 'scale') dialogStore.set(<ScaleDialog {...step} />);
  else propose({ steps: [step, ...further] });
}

export const StepButton = ({ further, ...step }: Step & { readonly further?: readonly Step[] }): ReactNode =>
  useAbility(getStepAbility(step)) && (
    <Button
      title={formatStep({ ...step, lifetimeMs: 0 })}
      onClick={() => startStep({ ...step, subject: stripInstanceNumber(step.subject) }, further)}
    >
      {TITLES[step.verb]}
      {step.verb === 'restart' && step.node !== undefined && ` on ${step.node}`}
      {step.verb !== 'retry' && '…'}
    </Button>
  );

const LIFETIMES = [
  [DEFAULT_LIFETIME_MS, 'one hour'],
  [DAY_MS, 'one day'],
  [0, 'until I end it'],
] as const;

function MoveDialog({ verb, subject }: Step): ReactNode {
  const { nodes: all = [], resources = [] } = useLive().overview ?? {};
  const nodes = all.filter(({ isReplica }) => !isReplica);
  const cells = showOnHosts(resources, all).find(({ id }) => id === subject)?.cells ?? {};
  const role = Object.values(cells).includes('promoted') ? 'Promoted' : undefined;
  const isThere = (name: string): boolean =>
    role === undefined ? name in cells : cells[name] === 'promoted';
  const fitting = nodes
    .filter(({ name, state }) => state === 'online' && isThere(name) === (verb === 'ban'))
    .map(({ name }) => name);
  const { node: selected } = useSelection();
  const { answer: shown } = useSnapshot();
  return (
    <Dialog
      title={`${TITLES[verb]} ${role === undefined ? '' : 'the primary of '}${subject}`}
      manual="operating/maintenance.md#move-one-service"
      action="Show the plan"
      onSubmit={({ node, lifetime }) =>
        showEdit({ steps: [{ verb, subject, node, role, lifetimeMs: Number(lifetime) }] }, shown)
      }
    >
      <Choice
        name="node"
        label={verb === 'ban' ? 'From' : 'To'}
        defaultValue={fitting.includes(selected) ? selected : fitting[0]}
        options={nodes.map(({ name }) => [name, name])}
      />
      <Choice name="lifetime" label="For" options={LIFETIMES} />
      <p className="hint">After this time, a resource without enough stickiness moves back.</p>
    </Dialog>
  );
}

function ScaleDialog({ subject, copies }: Step): ReactNode {
  const { answer: shown } = useSnapshot();
  return (
    <Dialog
      title={`Copies of ${subject}`}
      manual="operating/own-application.md#run-several-copies"
      action="Show the plan"
      onSubmit={({ number }) =>
        showEdit({ steps: [{ verb: 'scale', subject, copies: Number(number) }] }, shown)
      }
    >
      <Field
        name="number"
        label="Copies"
        hint="The other copies are not restarted."
        type="number"
        min={1}
        required
        defaultValue={copies}
      />
    </Dialog>
  );
}

/** Without an answer the dialog closes, too: a second press could reset the node again. */
async function commitDanger(step: Step): Promise<void> {
  try {
    const { provisional = '' } = await backend.request<{ provisional?: string }>('POST changes', {
      body: { steps: [step] },
    });
    notice.set(provisional);
  } catch (error) {
    if (!(error instanceof NoAnswerError)) throw error;
    const cause = step.verb === 'fence' ? ` That is expected if it runs on ${step.subject}.` : '';
    notice.set(`The server of this page has stopped answering.${cause} The history will show the result.`);
  }
}

function DangerDialog(step: Step): ReactNode {
  const { verb, subject } = step;
  const { answer: plan, error } = usePlanner('plan', { steps: [step] });
  const booth = usePlanner('tickets', null).answer?.find(({ id }) => id === subject)?.boothCommands;
  const [danger, command] =
    (verb === 'grant' || verb === 'revoke') && booth?.[verb]
      ? [BOOTH_DANGERS[verb], booth[verb].join(' ')]
      : [DANGERS[verb]?.(subject), formatStep(step)];
  return (
    <Dialog
      title={`${TITLES[verb]}: ${subject}`}
      manual={
        isTicketVerb(verb)
          ? 'operating/two-sites.md#move-to-the-other-site'
          : 'operating/troubleshooting.md#a-node-is-unclean'
      }
      action={TITLES[verb]}
      confirmation={subject}
      onSubmit={() => commitDanger(step)}
    >
      <p>
        <strong>{danger}</strong>
      </p>
      {plan === undefined ? (
        <Pending error={error} />
      ) : (
        plan.effects.length > 0 && (
          <div className="risky">
            <Effects effects={plan.effects} />
          </div>
        )
      )}
      <Command text={command} />
    </Dialog>
  );
}
