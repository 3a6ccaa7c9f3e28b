/** Why a resource runs on a node or does not, the remedy, and its last operations. */

import type { ReactNode } from 'react';
import { formatSpan } from '../../core/base/duration-text.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import type { Answer } from '../../core/report/explanation/answer.ts';
import { formatStep, type Step, type Verb } from '../../planning/base/steps.ts';
import { getStepAbility } from '../../planning/edits/abilities.ts';
import type { Place } from '../../planning/edits/remedy.ts';
import { editDraft, propose } from '../data/draft.ts';
import { showFailure, useLive } from '../data/live.ts';
import { usePlanner } from '../data/queries.ts';
import { Button, Pending } from '../parts/controls.tsx';
import { Reasons } from '../parts/effects.tsx';
import { StateSymbol } from '../parts/symbols.tsx';
import { Time, toPercent } from '../parts/text.tsx';
import { Advice } from './advice.tsx';

const MAX_ANSWERS = 3;

export function Explanation({ isActive, ...place }: Place & { readonly isActive: boolean }): ReactNode {
  const { answer, error } = usePlanner('why', { subject: { about: 'resource', ...place } });
  const { answer: general } = usePlanner('why', { subject: { about: 'resource', resource: place.resource } });
  // The subject in a clone is the instance on this node.
  const running = answer?.filter(part => part.running) ?? [];
  const parts = (running.length > 0 ? running : (answer ?? [])).slice(0, MAX_ANSWERS);
  const scored = general?.find(({ subject }) => subject === parts[0]?.subject);
  return (
    <>
      <h3>
        {isActive ? 'Why' : 'Why not'} on {place.node}?
      </h3>
      {answer === undefined && <Pending error={error} />}
      {parts.map(({ subject, statement, reasons }) => (
        <div key={subject} className="answer">
          <p>{statement}.</p>
          <Reasons reasons={reasons} Text={Advice} />
        </div>
      ))}
      {!isActive && answer !== undefined && <Remedy {...place} />}
      {scored !== undefined && <Scores {...scored} />}
    </>
  );
}

function describeStep({ verb, subject, node, role }: Step): string {
  const texts: Partial<Record<Verb, string>> = {
    move: `move ${role === undefined ? '' : 'the primary of '}${subject} to ${node}`,
    cleanup: `clear the failure of ${subject} on ${node}`,
    online: `take ${subject} out of standby`,
    ready: `end the maintenance of ${subject}`,
    delete: `delete the constraint ${subject}`,
  };
  return texts[verb] ?? `${verb} ${subject}`;
}

function Remedy(place: Place): ReactNode {
  const { answer, error } = usePlanner('remedy', place);
  const { abilities } = useLive();
  if (answer === undefined) return <Pending error={error} />;
  const { steps, repairs = [], warnings } = answer;
  if (steps.length === 0)
    return (
      <div className="remedy">
        <p>No move or cleanup changes this: see the reasons.</p>
        {warnings.map(warning => (
          <p key={warning}>
            <StateSymbol name="attention" /> <strong>Warning:</strong> {warning}.
          </p>
        ))}
      </div>
    );
  return (
    <div className="remedy">
      <p>
        <strong>To run it there:</strong> {[...repairs, ...steps.map(describeStep)].join(', then ')}.
      </p>
      <code>{steps.map(formatStep).join('\n')}</code>
      {steps.every(step => abilities.includes(getStepAbility(step))) && (
        <div className="actions">
          <Button kind="main" onClick={() => showFailure(editDraft({ steps }))}>
            Add to draft
          </Button>
          <Button onClick={() => propose({ steps })}>Show the plan</Button>
        </div>
      )}
    </div>
  );
}

const toNumber = (score: string): number => Number(score.replace('INFINITY', '1000000'));

function Scores({ subject, scores = [] }: Answer): ReactNode {
  const places = usePlanner('places', null).answer?.[stripInstanceNumber(subject)];
  const highest = Math.max(1, ...scores.map(({ score }) => toNumber(score)));
  return (
    scores.length > 0 && (
      <>
        <h3>Scores of {subject}</h3>
        {scores.map(({ node, score, parts }) => (
          <details key={node} className="score">
            <summary>
              <span>{node}</span>
              <span className="meter">
                <i style={{ width: toPercent(Math.max(toNumber(score), 0) / highest) }} />
              </span>
              <span className="hint">
                {score !== '-INFINITY' ? score : places?.includes(node) ? 'not now' : 'barred'}
              </span>
            </summary>
            {parts.map(part => (
              <small key={part.text} className="pair">
                <span>{part.text}</span>
                {part.score}
              </small>
            ))}
          </details>
        ))}
      </>
    )
  );
}

const MAX_OPERATIONS = 8;

export function Operations({ resource }: Pick<Place, 'resource'>): ReactNode {
  const { answer: operations = [] } = usePlanner('operations', resource);
  return (
    operations.length > 0 && (
      <>
        <h3>Operations</h3>
        {operations.slice(0, MAX_OPERATIONS).map(({ key, time, operation, node, failure, durationMs }) => (
          <p key={key} className="pair">
            <Time value={time} />
            <span className={failure === '' ? '' : 'failure'}>
              {operation} on {node} {failure}
            </span>
            <span className="hint">{formatSpan(durationMs)}</span>
          </p>
        ))}
      </>
    )
  );
}
