/** Details about the selected resource or node. */

import { type FocusEvent, type ReactNode, useState } from 'react';
import type { NodeSummary } from '../../core/health/overview.ts';
import type { ResourceRow } from '../../core/health/rows.ts';
import { stripInstanceNumber } from '../../core/model/names.ts';
import { isServiceUnit } from '../../core/model/service-units.ts';
import { formatNames } from '../../planning/base/names.ts';
import type { Verb } from '../../planning/base/steps.ts';
import type { Result } from '../../planning/planner.ts';
import { usePlanner } from '../data/queries.ts';
import { type Selection, select } from '../data/selection.ts';
import { FormButtons } from '../draft/forms/resource-form.tsx';
import { Button, Link, type PageProps } from '../parts/controls.tsx';
import { Service } from '../parts/lazy.tsx';
import { Permitted } from '../parts/permitted.tsx';
import { NODE_SYMBOLS, PROBLEM_SYMBOLS, StateSymbol, type SymbolName } from '../parts/symbols.tsx';
import { Time } from '../parts/text.tsx';
import { LogButton } from '../resource-log/log-button.tsx';
import { StepButton } from './actions.tsx';
import { Explanation, Operations } from './explanation.tsx';
import { CheckButton, HostCommandsButton, ReloadButton } from './host-buttons.tsx';
import { LastChange } from './last-change.tsx';
import { ProcedureButton } from './procedures.tsx';

export function Panel({ overview, selection }: PageProps & { readonly selection: Selection }): ReactNode {
  const resource = overview.resources.find(({ id }) => id === selection.resource);
  if (resource !== undefined)
    return <ResourcePanel overview={overview} resource={resource} selectedNode={selection.node} />;
  const node = overview.nodes.find(({ name }) => name === selection.node);
  return node === undefined ? null : <NodePanel overview={overview} node={node} />;
}

interface FrameProps {
  readonly title: string;
  readonly subtitle: string;
  readonly symbol: SymbolName;
  readonly children: ReactNode;
}

/** The control from which the focus has entered the panel. */
let opener: HTMLElement | undefined;

function recordOpener({ currentTarget, relatedTarget }: FocusEvent): void {
  const isOutside = relatedTarget instanceof HTMLElement && !currentTarget.contains(relatedTarget);
  if (isOutside && relatedTarget.closest('dialog') === null) opener = relatedTarget;
}

export function closePanel(): void {
  if (document.activeElement?.closest('.panel')) opener?.focus();
  select({ resource: '', node: '' });
}

const Frame = ({ title, subtitle, symbol, children }: FrameProps): ReactNode => (
  <section className="panel" aria-label={title} tabIndex={-1} onFocus={recordOpener}>
    <header>
      <h2>
        <StateSymbol name={symbol} />
        {title}
      </h2>
      <button type="button" aria-label="Close" onClick={closePanel}>
        ×
      </button>
      <p>{subtitle}</p>
    </header>
    {children}
  </section>
);

interface ResourcePanelProps extends PageProps {
  readonly resource: ResourceRow;
  readonly selectedNode: string;
}

function ResourcePanel({ overview, resource, selectedNode }: ResourcePanelProps): ReactNode {
  const { id, agent, kind, parent, state, remark, cells } = resource;
  const active = Object.keys(cells);
  // The cell of a service in a bundle stands in the column of its host.
  const replica = overview.nodes.find(
    other => other.isReplica && other.host === selectedNode && other.name in cells,
  );
  const problem = overview.problems.find(other => other.kind === 'failed-operation' && other.subject === id);
  const node =
    (selectedNode in cells ? selectedNode : (replica?.name ?? selectedNode)) ||
    active[0] ||
    problem?.failure?.node ||
    overview.nodes[0]?.name ||
    '';
  const hasCopies =
    active.length > 1 &&
    [resource, overview.resources.find(row => row.id === parent)].some(row => row?.kind === 'clone');
  const subtitle = [
    `${agent || kind}${parent === null ? '' : ` in ${parent}`}`,
    active.length > 0 && `on ${formatNames(active)}`,
    remark,
  ];
  return (
    <Frame title={id} subtitle={subtitle.filter(Boolean).join(', ')} symbol={state}>
      <Permitted to="operate">
        <ResourceActions
          {...resource}
          hasUnit={hasActiveUnit(overview.resources, resource)}
          copyNode={hasCopies && active.includes(node) ? node : undefined}
        />
      </Permitted>
      <Service resource={id} />
      {state === 'failed' && <LastChange resource={id} />}
      <fieldset className="tabs">
        <legend className="hidden">Node</legend>
        {overview.nodes
          .filter(other => !other.isReplica || other.name in cells)
          .map(({ name }) => (
            <button
              key={name}
              type="button"
              aria-pressed={name === node}
              onClick={() => select({ resource: id, node: name })}
            >
              {cells[name] !== undefined && <StateSymbol name={cells[name]} />}
              {name}
            </button>
          ))}
      </fieldset>
      <Explanation resource={id} node={node} isActive={active.includes(node)} />
      <Operations resource={id} />
    </Frame>
  );
}

function hasActiveUnit(rows: readonly ResourceRow[], row: ResourceRow): boolean {
  if (row.kind !== 'primitive')
    return rows.some(member => member.parent === row.id && hasActiveUnit(rows, member));
  const [standard = '', type = ''] = row.agent.split(':');
  return isServiceUnit({ standard, type }) && Object.values(row.cells).includes('running');
}

interface ActionsProps extends ResourceRow {
  readonly hasUnit: boolean;
  /** The chosen node, if it has one of several copies of a clone. */
  readonly copyNode: string | undefined;
}

function ResourceActions({ id, kind, state, remark, cells, hasUnit, copyNode }: ActionsProps): ReactNode {
  const { answer: serviceSteps } = usePlanner('serviceSteps', id);
  const [showsMore, setShowsMore] = useState(false);
  const isPromotable = kind === 'clone' && Object.values(cells).some(cell => cell.endsWith('promoted'));
  const usual: readonly Verb[] = state === 'off' ? ['start'] : ['move', 'restart', 'stop'];
  const roles: readonly Verb[] = isPromotable ? ['promote', 'demote'] : [];
  const more: readonly Verb[] = [
    'ban',
    'clear',
    ...roles,
    'cleanup',
    'refresh',
    remark === 'unmanaged' ? 'manage' : 'unmanage',
    'delete',
  ];
  const { length } = Object.keys(cells);
  const maySwitch = Object.values(cells).includes('promoted') || (length === 1 && kind !== 'clone');
  const toButton = (verb: Verb): ReactNode => {
    // Until the answer, these two buttons would act on one object of the service.
    const step = verb === 'delete' || verb === 'move' ? serviceSteps?.[verb] : { verb, subject: id };
    return step && <StepButton key={verb} {...step} />;
  };
  return (
    <div className="actions">
      <LogButton resource={stripInstanceNumber(id)} />
      {maySwitch && <ProcedureButton kind="switchover" resource={stripInstanceNumber(id)} />}
      {usual.map(toButton)}
      {serviceSteps?.scale && <StepButton {...serviceSteps.scale} />}
      {copyNode !== undefined && <StepButton verb="restart" subject={id} node={copyNode} />}
      {hasUnit && <ReloadButton resource={stripInstanceNumber(id)} />}
      <Permitted to="configure">
        <Link className="button" to={{ page: 'draft', view: 'form', resource: id }}>
          Edit
        </Link>
      </Permitted>
      <Button aria-expanded={showsMore} onClick={() => setShowsMore(!showsMore)}>
        More
      </Button>
      {showsMore && more.map(toButton)}
      {showsMore && (
        <Permitted to="configure">
          <FormButtons id={stripInstanceNumber(id)} kind={kind} />
        </Permitted>
      )}
    </div>
  );
}

function NodePanel({ overview, node }: PageProps & { readonly node: NodeSummary }): ReactNode {
  const { name, phrase, isStandby, state, kind, host } = node;
  const place = kind === 'cluster' ? '' : `${kind} node${host === undefined ? '' : ` on ${host}`}, `;
  const isDown = state === 'offline' || state === 'lost';
  const { answer } = usePlanner('node', name);
  const active = overview.resources.filter(
    ({ kind, cells }) => kind === 'primitive' && cells[name] !== undefined,
  );
  return (
    <Frame title={name} subtitle={`${place}${phrase}`} symbol={NODE_SYMBOLS[state]}>
      {!node.isReplica && (
        <div className="actions">
          {isStandby ? (
            <StepButton verb="online" subject={name} />
          ) : (
            <ProcedureButton kind="drain" node={name} />
          )}
          <StepButton verb={state === 'maintenance' ? 'ready' : 'maintenance'} subject={name} />
          {kind !== 'guest' && <StepButton verb="fence" subject={name} />}
          {state === 'lost' && kind !== 'guest' && <StepButton verb="confirm" subject={name} />}
          {kind !== 'guest' && (
            <HostCommandsButton node={name}>{isDown ? 'Start…' : 'Reboot or stop…'}</HostCommandsButton>
          )}
        </div>
      )}
      {answer?.isHost && !isDown && <HostCheck {...node} findings={answer.findings} />}
      <h3>Active resources</h3>
      {active.length === 0 && <p className="hint">None.</p>}
      <ul className="links">
        {active.map(({ id, cells }) => (
          <li key={id}>
            <button type="button" onClick={() => select({ resource: id, node: name })}>
              {cells[name] !== undefined && <StateSymbol name={cells[name]} />}
              {id}
            </button>
          </li>
        ))}
      </ul>
      <Pairs title="Attributes" pairs={answer?.attributes ?? []} />
      <Pairs title="Capacity" pairs={answer?.utilization ?? []} />
      {answer?.isHost && !answer.utilization.some(([key]) => key === 'memory') && (
        <div className="actions">
          <StepButton verb="capacity" subject="memory" />
        </div>
      )}
    </Frame>
  );
}

function HostCheck({ name, checkedAt, findings }: NodeSummary & Pick<Result<'node'>, 'findings'>): ReactNode {
  return (
    <>
      <h3>Check of the host</h3>
      <p className="host-check">
        <span className="hint">
          {checkedAt === undefined ? (
            'No current result'
          ) : (
            <>
              Last at <Time value={checkedAt} />
            </>
          )}
        </span>
        <CheckButton node={name} />
      </p>
      {findings.map(({ severity, text }) => (
        <p key={text}>
          <StateSymbol name={PROBLEM_SYMBOLS[severity]} /> {text}.
        </p>
      ))}
    </>
  );
}

const Pairs = ({
  title,
  pairs,
}: {
  readonly title: string;
  readonly pairs: readonly (readonly [string, ReactNode])[];
}): ReactNode =>
  pairs.length > 0 && (
    <>
      <h3>{title}</h3>
      {pairs.map(([name, value]) => (
        <p key={name} className="pair">
          <span>{name}</span>
          <span className="hint">{value}</span>
        </p>
      ))}
    </>
  );
