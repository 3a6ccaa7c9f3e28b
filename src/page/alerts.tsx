/** The alert agents with their recipients, and the addresses for monitoring. */

import type { ReactNode } from 'react';
import type { AlertRecipient } from '../core/api/inventory.ts';
import { numberTwin } from '../core/cib/alerts.ts';
import { quote } from '../core/crm-language/words.ts';
import { showEdit } from './data/draft.ts';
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
            {alerts.map(alert => (
              <Recipient
                // The result of a test must not pass to the recipient that gets this id next.
                key={`${alert.id} ${alert.recipientId} ${alerts.length}`}
                alert={alert}
                siblings={alerts.filter(({ id }) => id === alert.id)}
              />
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

interface RecipientProps {
  readonly alert: AlertRecipient;
  /** All recipients of its alert. */
  readonly siblings: readonly AlertRecipient[];
}

function Recipient({ alert, siblings }: RecipientProps): ReactNode {
  const { id, path, recipient, recipientId, version, kinds } = alert;
  const twins = siblings.filter(other => other.recipient === recipient);
  const name = numberTwin(alert, twins, recipient);
  const test = { query: recipientId === '' ? {} : { recipientId }, version };
  return (
    <tr>
      <th scope="row">
        {id} <small>{path}</small>
      </th>
      <td>{name}</td>
      <td>{kinds.join(', ')}</td>
      <td>
        <span className="actions">
          <Permitted to="test-alerts">
            <TrialButton run={() => backend.request(`POST alerts/${id}/test`, test)}>Send a test</TrialButton>
          </Permitted>
          {alert === siblings[0] && (
            <Permitted to="configure">
              <Button
                aria-label={`Add a recipient to ${id}`}
                onClick={() => dialogStore.set(<RecipientDialog alert={id} />)}
              >
                Add a recipient…
              </Button>
            </Permitted>
          )}
          {siblings.length === 1 ? (
            <StepButton verb="delete" subject={id} />
          ) : (
            <Permitted to="test-alerts">
              <Button onClick={() => dialogStore.set(<DeletionDialog {...alert} recipient={name} />)}>
                Delete…
              </Button>
            </Permitted>
          )}
        </span>
      </td>
    </tr>
  );
}

/** It acts at once, because the text of a draft cannot tell two hidden URLs apart. */
const DeletionDialog = ({ id, recipient, recipientId, version }: AlertRecipient): ReactNode => (
  <Dialog
    title={`Delete a recipient of ${id}`}
    manual="operating/monitoring.md#alerts"
    action="Delete"
    onSubmit={() => backend.request(`DELETE alerts/${id}/recipients/${recipientId}`, { version })}
  >
    <p>
      From now on, <strong>{recipient}</strong> gets no alerts from {id}. The other recipients stay.
    </p>
  </Dialog>
);

const RECIPIENT_HINT = 'A mail address, a URL or a file, as the program expects it';

const RecipientDialog = ({ alert }: { readonly alert: string }): ReactNode => (
  <Dialog
    title={`Add a recipient to ${alert}`}
    manual="operating/monitoring.md#alerts"
    action="Add to draft"
    onSubmit={({ to = '' }) => showEdit({ recipient: { alert, value: to } })}
  >
    <Field name="to" label="Recipient" required hint={RECIPIENT_HINT} />
  </Dialog>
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
    <Field name="to" label="Recipient" hint={RECIPIENT_HINT} />
    <Choice name="events" label="Events" options={EVENTS} />
  </Dialog>
);
