/** The commit of the draft. */

import { type ReactNode, useState } from 'react';
import { formatNames } from '../../planning/base/names.ts';
import type { Difference } from '../../planning/base/statements.ts';
import { formatStep } from '../../planning/base/steps.ts';
import type { Plan } from '../../planning/plan.ts';
import { commitDraft, type Draft, draftStore } from '../data/draft.ts';
import { backend, showFailure } from '../data/live.ts';
import { Button, type PageProps, saveFile } from '../parts/controls.tsx';
import { Dialog, dialogStore } from '../parts/dialog.tsx';
import { Permitted } from '../parts/permitted.tsx';
import { formatRevision } from '../parts/revision.ts';
import { StateSymbol } from '../parts/symbols.tsx';
import { count } from '../parts/text.tsx';
import type { DraftPlan } from './draft.tsx';
import { isRefused } from './risks.tsx';

interface FooterProps extends PageProps, DraftPlan {
  readonly draft: Draft;
  readonly differences: readonly Difference[];
}

export function Footer(props: FooterProps): ReactNode {
  const { draft, plan, dangers, isChecked, overview, planAgain } = props;
  const [reason, setReason] = useState('');
  const [isBusy, setBusy] = useState(false);
  // The override ends with its plan: the next edit can add another refusal.
  const [forcedToken, setForcedToken] = useState<string>();
  const isForced = isRefused(plan) && forcedToken === plan?.token;
  const obstacle = findObstacle(props, { isForced });
  const warnings = plan?.warnings.length ?? 0;
  const needsAttention = warnings + (plan?.interruptions.length ?? 0) > 0;
  const commit = (checked: Plan): void => {
    setBusy(true);
    showFailure(
      commitDraft(draft, checked, { reason, isForced }).finally(() => {
        setBusy(false);
        planAgain();
      }),
    );
  };
  return (
    <div className="commit">
      <p>
        <StateSymbol
          name={
            obstacle !== undefined || dangers.length > 0 ? 'failed' : needsAttention ? 'attention' : 'running'
          }
        />
        <span>
          {obstacle ?? (
            <>
              {dangers.length > 0 && <strong>{count(dangers.length, 'risk')}. </strong>}
              {warnings > 0 && <strong>{count(warnings, 'warning')}. </strong>}
              Based on {formatRevision(draft.version)} of the configuration
            </>
          )}
        </span>
      </p>
      <input
        aria-label="Reason"
        placeholder="Reason, for the history"
        maxLength={500}
        value={reason}
        onChange={({ target }) => setReason(target.value)}
      />
      {isRefused(plan) && (
        <label>
          <input
            type="checkbox"
            checked={isForced}
            onChange={({ target }) => setForcedToken(target.checked ? plan?.token : undefined)}
          />{' '}
          Override the refusal
        </label>
      )}
      <Button kind="plain" onClick={() => draftStore.set(null)}>
        Discard
      </Button>
      <span className="actions wide">
        <Button onClick={() => saveFile({ name: 'draft.crm', text: draft.text })}>Save as file</Button>
        <Button onClick={() => showFailure(navigator.clipboard.writeText(formatCommands(props)))}>
          Copy as crm
        </Button>
      </span>
      <Permitted to="operate">
        <Button
          kind="main"
          disabled={!isChecked || isBusy || obstacle !== undefined}
          onClick={() => plan && showFailure(confirmDeletions({ overview }, plan, () => commit(plan)))}
        >
          {isBusy ? 'Committing …' : describeCommit(plan, dangers)}
        </Button>
      </Permitted>
    </div>
  );
}

function findObstacle(
  { draft, plan, error }: FooterProps,
  { isForced }: { readonly isForced: boolean },
): string | undefined {
  if (draft.conflicts.length > 0) return 'Decide the conflicts first';
  if (plan !== undefined && plan.problems.length > 0) return 'The draft has errors';
  return isRefused(plan) && !isForced ? 'The change is refused' : error;
}

/** The button names its effect. */
export function describeCommit(plan: Plan | undefined, dangers: readonly string[]): string {
  if (plan === undefined || plan.problems.length > 0) return 'Commit';
  const parts = [describeCost(plan), dangers.length > 0 && `despite ${count(dangers.length, 'risk')}`];
  return `Commit, ${parts.filter(Boolean).join(', ') || 'interrupting nothing'}`;
}

function describeCost(plan: Plan): string | undefined {
  const fenced = plan.effects
    .filter(({ kind, isInterruption }) => kind === 'Fence' && isInterruption)
    .map(({ subject }) => subject);
  if (fenced.length > 0) return `fencing ${formatNames(fenced)}`;
  if (plan.interruptions.length === 0) return undefined;
  const kinds = [
    ...new Set(
      plan.effects
        .filter(({ isInterruption, isDueAnyway }) => isInterruption && !isDueAnyway)
        .map(({ kind }) => kind),
    ),
  ];
  const verb = { Restart: 'restarting', Move: 'moving', Stop: 'stopping' }[kinds.join()];
  const returns = plan.interruptions.every(({ durationMs }) => durationMs !== null);
  return `${verb === 'stopping' && returns ? 'restarting' : (verb ?? 'interrupting')} ${count(plan.interruptions.length, 'resource')}`;
}

/** The deletion of an active resource needs its typed name. */
async function confirmDeletions(
  { overview }: PageProps,
  { differences }: Plan,
  commit: () => void,
): Promise<void> {
  const deleted = new Set(differences.filter(({ after }) => after === '').map(({ id }) => id));
  const running = overview.resources
    .filter(({ id, cells }) => deleted.has(id) && Object.keys(cells).length > 0)
    .map(({ id }) => id);
  const active =
    running.length === 0
      ? []
      : await backend.query('servingDeletions', { deleted: [...deleted], active: running });
  if (active[0] === undefined) commit();
  else
    dialogStore.set(
      <Dialog
        title={`Delete ${count(active.length, 'active resource')}`}
        manual="operating/changes.md#delete-a-running-resource"
        action="Delete"
        confirmation={active[0]}
        onSubmit={commit}
      >
        <p>The draft deletes {formatNames(active)}.</p>
      </Dialog>,
    );
}

/** `load update` deletes neither objects nor options, so such a draft is copied whole. */
function formatCommands({ draft, differences }: FooterProps): string {
  const isWhole = differences.some(
    ({ before, after }) => after === '' || /^(?:property|\w+_defaults)/m.test(before),
  );
  const text = isWhole ? draft.text : differences.map(({ after }) => after).join('');
  const load = `crm configure load ${isWhole ? 'replace' : 'update'} - <<'END'\n${text.trimEnd()}\nEND`;
  return [...(differences.length > 0 ? [load] : []), ...draft.steps.map(formatStep), ''].join('\n');
}
