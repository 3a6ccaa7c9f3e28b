/** The tickets of this site, with the resources that need them. */

import type { ReactNode } from 'react';
import { formatNames } from '../../planning/base/names.ts';
import { usePlanner } from '../data/queries.ts';
import { StepButton } from '../overview/actions.tsx';
import { Empty, Pending, State, Table } from '../parts/controls.tsx';
import { PROBLEM_SYMBOLS } from '../parts/symbols.tsx';

export function Tickets(): ReactNode {
  const { answer: tickets, error } = usePlanner('tickets', null);
  if (tickets === undefined) return <Pending error={error} />;
  if (tickets.length === 0)
    return (
      <Empty>
        No resource needs a ticket. With several sites, the relation “ticket” lets one of them run it.
      </Empty>
    );
  return (
    <Table columns={['Ticket', 'At this site', '']}>
      {tickets.map(({ id, isGranted, isStandby, resources, problem }) => (
        <tr key={id}>
          <th scope="row">
            {id} <small>{resources.length > 0 && `for ${formatNames(resources)}`}</small>
          </th>
          <td>
            <State
              name={problem ? PROBLEM_SYMBOLS[problem.severity] : isGranted && !isStandby ? 'running' : 'off'}
            >
              {isGranted ? 'granted' : 'not granted'}
              {isStandby && ', in standby'}
            </State>
            {problem && <div className="hint">{problem.text}.</div>}
          </td>
          <td>
            <span className="actions">
              {(isGranted || isStandby) && (
                <StepButton verb={isStandby ? 'activate' : 'suspend'} subject={id} />
              )}
              {/* booth grants a ticket only after it has revoked it from the other site. */}
              <StepButton
                verb={isGranted || problem?.kind === 'ticket-elsewhere' ? 'revoke' : 'grant'}
                subject={id}
              />
            </span>
          </td>
        </tr>
      ))}
    </Table>
  );
}
