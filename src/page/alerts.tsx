/** The alert agents with their recipients, and the addresses for monitoring. */

import type { ReactNode } from 'react';
import type { AlertRecipient } from '../core/api/inventory.ts';
import { quote } from '../core/crm-language/words.ts';
import { backend, useConfigurationVersion } from './data/live.ts';
import { useRequest } from './data/queries.ts';
import { addObjects } from './draft/forms/add.tsx';
import { StepButton } from './overview/actions.tsx';
import { Command } from './parts/command.tsx';
import {
  Button,
  Choice,
  Empty,
  Field,
  Pending,
  Sheet,
  Table,
  Title,
  TrialButton,
} from './parts/controls.tsx';
import { Dialog, dialogStore } from './parts/dialog.tsx';
import { Permitted } from './parts/permitted.tsx';

const ADDRESSES = [
  ['/metrics', 'Metrics for Prometheus'],
  ['/health/cluster', '200 while all services run and all nodes can be fenced'],
  ['/role/RESOURCE/promoted', '200 on the primary, for load balancers'],
];

export function AlertsPage(): ReactNode {
  const { answer: alerts, error } = useRequest<readonly AlertRecipient[]>(
    'GET alerts',
    useConfigurationVersion(),
  );
  return (
    <div className="page">
      <Title text="Alerts" hint="the cluster runs a program for each incident or event">
        <Permitted to="configure">
          <Button kind="main" onClick={() => dialogStore.set(<AlertDialog />)}>
            Add an alert…
          </Button>
        </Permitted>
      </Title>
      <Sheet title="Recipients">
        {alerts === undefined && <Pending error={error} />}
        {alerts?.length === 0 && <Empty>No alert is configured: failures and fencing are only logged.</Empty>}
        {alerts?.[0] && (
          <Table columns={['Alert', 'Recipient', 'Events', '']}>
            {alerts.map((alert, index) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: two hidden URLs on one host are equal
              <Recipient key={`${alert.id} ${index}`} {...alert} />
            ))}
          </Table>
        )}
      </Sheet>
      <Sheet title="Monitoring" hint="without a login">
        <Table columns={['Purpose', 'Address']}>
          {ADDRESSES.map(([path, text]) => (
            <tr key={path}>
              <th scope="row">{text}</th>
              <td>
                <Command text={`${location.origin}${path}`} />
              </td>
            </tr>
          ))}
        </Table>
      </Sheet>
    </div>
  );
}

const Recipient = ({ id, path, recipient, kinds }: AlertRecipient): ReactNode => (
  <tr>
    <th scope="row">
      {id} <small>{path}</small>
    </th>
    <td>{recipient}</td>
    <td>{kinds.join(', ')}</td>
    <td>
      <span className="actions">
        <Permitted to="test-alerts">
          <TrialButton run={() => backend.request(`POST alerts/${id}/test`, { query: { recipient } })}>
            Send a test
          </TrialButton>
        </Permitted>
        <StepButton verb="delete" subject={id} />
      </span>
    </td>
  </tr>
);

const EVENTS = [
  ['meta incidents=true', 'incidents'],
  ['', 'nodes, fencing and resources'],
  ['select nodes fencing', 'nodes and fencing'],
  ['select fencing', 'fencing'],
  ['select resources', 'resources'],
] as const;

const AlertDialog = (): ReactNode => (
  <Dialog
    title="Add an alert"
    manual="operating/monitoring.md#alerts"
    action="Add to draft"
    onSubmit={({ name, path = '', events, to = '' }) =>
      addObjects(`alert ${name} ${quote(path)} ${events} ${to && `to ${quote(to)}`}`)
    }
  >
    <Field name="name" label="Name" required pattern="\S+" />
    <Field
      name="path"
      label="Program"
      required
      pattern="/.+"
      hint="Its path on all nodes. It gets the event in the variables CRM_alert_*."
    />
    <Field name="to" label="Recipient" hint="A mail address, a URL or a file, as the program expects it" />
    <Choice name="events" label="Events" options={EVENTS} />
  </Dialog>
);
