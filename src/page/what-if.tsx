/** The recovery after assumed failures, simulated on this page. */
import type { ReactNode } from 'react';
import { groupNodes } from '../core/rehearsal/node-groups.ts';
import { formatNames } from '../planning/base/names.ts';
import { usePlanner, useSeries } from './data/queries.ts';
import { select, splitList, useSelection } from './data/selection.ts';
import { Matrix } from './overview/matrix.tsx';
import {
  Button,
  Choice,
  Link,
  type PageProps,
  Pending,
  Sheet,
  State,
  Table,
  Tabs,
  Title,
} from './parts/controls.tsx';
import { Effects, LossCell, listLosableNodes } from './parts/effects.tsx';

const NOTHING = { lost: '', standby: '', revoked: '', failed: '' };

export function WhatIfPage({ overview }: PageProps): ReactNode {
  const selection = useSelection();
  const { answer, error } = usePlanner('forecast', {
    lostNodes: splitList(selection.lost),
    standbyNodes: splitList(selection.standby),
    revokedTickets: splitList(selection.revoked),
    failedResources: splitList(selection.failed),
  });
  return (
    <div className="page">
      <Title text="What if" hint="simulated in this browser; the cluster is not touched">
        <Button onClick={() => select(NOTHING)}>Assume nothing</Button>
      </Title>
      <div className="columns">
        <div>
          <AssumptionForm overview={overview} tickets={answer?.tickets ?? []} />
          <Sweep overview={overview} />
        </div>
        <div>
          <Sheet
            title="What the cluster does"
            hint={
              answer?.overview.cluster.quorate === false && (
                <State name="failed">Too few nodes remain for quorum.</State>
              )
            }
          >
            {answer === undefined ? <Pending error={error} /> : <Effects effects={answer.effects} />}
          </Sheet>
          {answer !== undefined && (
            <>
              <h3 className="caption">Afterwards</h3>
              <Matrix overview={answer.overview} selection={selection} places={undefined} />
            </>
          )}
        </div>
      </div>
    </div>
  );
}

const UNCHANGED = ['', 'stays as it is'] as const;
const NODE_OPTIONS = [UNCHANGED, ['lost', 'fails'], ['standby', 'is put in standby']] as const;
const TICKET_OPTIONS = [UNCHANGED, ['revoked', 'is revoked']] as const;

function AssumptionForm({
  overview,
  tickets,
}: PageProps & { readonly tickets: readonly string[] }): ReactNode {
  const { failed } = useSelection();
  const primitives = overview.resources
    .filter(({ kind }) => kind === 'primitive')
    .map(({ id }) => [id, id] as const);
  return (
    <Sheet title="Assume that">
      <div className="form">
        {overview.nodes
          .filter(({ isReplica }) => !isReplica)
          .map(({ name }) => (
            <Assumption key={name} name={name} options={NODE_OPTIONS} />
          ))}
        {tickets.map(name => (
          <Assumption key={name} name={name} options={TICKET_OPTIONS} />
        ))}
        <Choice
          label="This resource fails"
          value={failed}
          options={[['', 'none'], ...primitives]}
          onChange={({ target }) => select({ failed: target.value })}
        />
      </div>
    </Sheet>
  );
}

/** Each option is a list in the address, and the name is in one of them at most. */
function Assumption({
  name,
  options,
}: {
  readonly name: string;
  readonly options: typeof NODE_OPTIONS | typeof TICKET_OPTIONS;
}): ReactNode {
  const selection = useSelection();
  const lists = options.flatMap(([field]) =>
    field === '' ? [] : { field, names: splitList(selection[field]) },
  );
  const change = (chosen: string): void =>
    select(
      Object.fromEntries(
        lists.map(({ field, names }) => [
          field,
          (field === chosen ? [...names, name] : names.filter(other => other !== name)).join(),
        ]),
      ),
    );
  return (
    <Choice
      label={name}
      options={options}
      value={lists.find(({ names }) => names.includes(name))?.field ?? ''}
      onChange={({ target }) => change(target.value)}
    />
  );
}

const SWEEPS = { '': 'Each node', pairs: 'Each pair' };

/** The results appear during the run, the worst first. */
function Sweep({ overview }: PageProps): ReactNode {
  const { view } = useSelection();
  const groups = groupNodes(listLosableNodes(overview), view === 'pairs' ? 'pair' : 'node');
  const losses = useSeries('loss', view, () => groups.map(nodes => ({ nodes })));
  const weakPoints = losses.filter(({ inactive }) => inactive.length > 0).map(({ nodes }) => nodes.join());
  const isDone = losses.length === groups.length;
  return (
    <Sheet
      title="Sweep"
      hint={
        <span aria-busy={!isDone}>
          {losses.length} of {groups.length} tried
        </span>
      }
      tools={<Tabs options={SWEEPS} value={view} onChange={view => select({ view })} />}
    >
      <Table columns={['Without', 'Services']}>
        {losses
          .toSorted((left, right) => right.inactive.length - left.inactive.length)
          .map(loss => (
            <tr key={loss.nodes.join()}>
              <th scope="row">
                <Link to={{ ...NOTHING, lost: loss.nodes.join() }}>{loss.nodes.join(' and ')}</Link>
              </th>
              <LossCell loss={loss} />
            </tr>
          ))}
      </Table>
      {isDone && view === '' && (
        <footer>
          {weakPoints.length === 0
            ? 'No node is a single point of failure.'
            : `Services are down without ${formatNames(weakPoints)}. Their cells in the overview have the reasons.`}
        </footer>
      )}
    </Sheet>
  );
}
