import { type ReactNode, useState } from 'react';
import type { Overview } from '../../core/health/overview.ts';
import type { Problem } from '../../core/health/problems.ts';
import { describeRecovery } from '../../core/health/recovery-text.ts';
import type { Cause } from '../../core/health/summary.ts';
import {
  type DownService,
  findOutageBegin,
  formatDownServices,
  listCauses,
  listDownServices,
  qualifyOutageBegin,
} from '../../core/health/summary.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { sortByRelevance } from '../../core/report/explanation/relevance.ts';
import { getStepAbility } from '../../planning/edits/abilities.ts';
import { propose } from '../data/draft.ts';
import { useLive } from '../data/live.ts';
import { useHistory, usePlanner } from '../data/queries.ts';
import { Command } from '../parts/command.tsx';
import { Button, Link } from '../parts/controls.tsx';
import { formatReason } from '../parts/effects.tsx';
import { ManualLink } from '../parts/manual-link.tsx';
import { PROBLEM_SYMBOLS, StateSymbol } from '../parts/symbols.tsx';
import { formatClock, Time } from '../parts/text.tsx';
import { LogButton } from '../resource-log/log-button.tsx';
import { StepButton, selectSubject } from './actions.tsx';
import { Advice } from './advice.tsx';
import { CheckButton, HostCommandsButton } from './host-buttons.tsx';
import { LastChange, listDown } from './last-change.tsx';

const MAX_SHOWN = 5;

/** The services that are down, and each cause once, with its remedy. */
export function Attention({ overview }: { readonly overview: Overview }): ReactNode {
  const problems = listCauses(overview);
  const [showsAll, setShowsAll] = useState(false);
  if (problems.length === 0) return null;
  return (
    <section className="sheet problems" aria-label="Problems">
      <DownServices services={listDownServices(overview)} />
      <ul>
        {(showsAll ? problems : problems.slice(0, MAX_SHOWN)).map(problem => (
          <li key={`${problem.subject} ${problem.text} ${problem.details}`} className={problem.severity}>
            <StateSymbol name={PROBLEM_SYMBOLS[problem.severity]} />
            <p>
              {problem.subject === '' ? (
                <strong>{problem.text}.</strong>
              ) : (
                <button type="button" className="subject" onClick={() => selectSubject(problem.subject)}>
                  {problem.text}.
                </button>
              )}{' '}
              {problem.kind === 'unstable' && <Recovery resource={problem.subject} />}
              <Advice text={problem.details} />
              {problem.details === '' && problem.severity === 'failed' && (
                <Reasons resource={problem.subject} />
              )}
              {problem.outlook !== undefined && <Outlook {...problem.outlook} />}
              {problem.since !== null && (
                <>
                  {' '}
                  Since <Time value={problem.since} />.
                </>
              )}
              {problem.service !== undefined && <LastChange resource={problem.service} />}
              <Guidance {...problem} />
            </p>
            <span className="actions">
              <ProblemLog {...problem} />
              <Remedy {...problem} />
            </span>
          </li>
        ))}
        {problems.some(({ outlook }) => outlook?.retry?.next) && (
          <li className="hint">To prevent an attempt, stop the resource.</li>
        )}
        {problems.length > MAX_SHOWN && (
          <li>
            <Button kind="plain" onClick={() => setShowsAll(!showsAll)}>
              {showsAll ? 'Show fewer' : `Show all ${problems.length}`}
            </Button>
          </li>
        )}
      </ul>
    </section>
  );
}

function DownServices({ services }: { readonly services: readonly DownService[] }): ReactNode {
  const entries = useHistory().answer ?? [];
  const since =
    findOutageBegin(services) ??
    listDown(
      entries,
      services.flatMap(({ parts }) => parts),
    )[0]?.since;
  return (
    services.length > 0 && (
      <h3 className="down-services">
        {formatDownServices(services)}
        {since !== undefined && (
          <>
            {' '}
            since <Time value={since} />
            {qualifyOutageBegin(services)}
          </>
        )}
      </h3>
    )
  );
}

/** The program's own output can explain these. */
const KINDS_WITH_LOG: readonly Problem['kind'][] = [
  'failed-operation',
  'not-serving',
  'unstable',
  'fenced-failure',
];

const ProblemLog = ({ kind, subject, failure, nodes }: Cause): ReactNode =>
  (failure !== undefined || KINDS_WITH_LOG.includes(kind)) && (
    <LogButton resource={stripInstanceNumber(subject)} node={failure?.node ?? nodes[0]} />
  );

/** A cause can be `failed` by its effects, of which the monitoring warns. */
const Guidance = ({ severity, warns, page }: Cause): ReactNode => (
  <small className="guidance">
    {warns || severity === 'failed' ? 'A warning' : 'No warning'} in the monitoring.{' '}
    <ManualLink page={page} />
  </small>
);

/** The text of the problem has the time zone of the server. */
const Outlook = ({ text, retry }: Problem): ReactNode =>
  retry?.next ? (
    <>
      {' '}
      Attempt {retry.attempts + 1} follows at <Time value={retry.next} />.
    </>
  ) : (
    <Advice text={` ${text}.`} />
  );

function Recovery({ resource }: { readonly resource: string }): ReactNode {
  const recovery = usePlanner('service', resource).answer?.recovery;
  return recovery !== undefined && `${describeRecovery(recovery, formatClock)} `;
}

const MAX_REASONS = 2;

function Reasons({ resource }: { readonly resource: string }): ReactNode {
  const reasons = usePlanner('why', { subject: { about: 'resource', resource } }).answer?.[0]?.reasons ?? [];
  const shown = sortByRelevance(reasons).slice(0, MAX_REASONS).map(formatReason).join('; ');
  return shown && <Advice text={`${shown}${reasons.length > MAX_REASONS ? ' …' : '.'}`} />;
}

function Remedy({ kind, commands, corrections, subject }: Cause): ReactNode {
  const [command = ''] = commands;
  const { abilities } = useLive();
  if (kind.startsWith('ticket-'))
    return (
      <Link className="button" to={{ page: 'configuration', view: 'tickets' }}>
        Tickets
      </Link>
    );

  const [step, ...further] = corrections.flatMap(correction =>
    correction.kind === 'step' ? correction.step : [],
  );
  const update = corrections.find(correction => correction.kind === 'update')?.update;
  const mayConfigure = abilities.includes('configure');
  if (step !== undefined && abilities.includes(getStepAbility(step)))
    return <StepButton {...step} further={further} />;
  // Its text has the button, beside the limits of its effect.
  if (kind === 'healing-disabled') return null;
  if (update !== undefined && mayConfigure)
    return (
      <Button title={command} onClick={() => propose({ update })}>
        End it…
      </Button>
    );
  if (kind === 'node-offline' && abilities.includes('operate'))
    return <HostCommandsButton node={subject}>Start…</HostCommandsButton>;
  if (kind === 'node-unchecked' && abilities.includes('operate')) return <CheckButton />;
  if (command !== '' && corrections.length === 0) return <Command text={command} />;
  if (subject !== '') return <Button onClick={() => selectSubject(subject)}>Details</Button>;
  return (
    (kind === 'fencing-disabled' || kind === 'no-fence-device') && (
      <Link className="button" to={{ page: 'fencing' }}>
        {mayConfigure ? 'Set up fencing' : 'Details'}
      </Link>
    )
  );
}
