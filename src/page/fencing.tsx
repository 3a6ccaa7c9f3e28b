/** Whether each node can be fenced, with which devices, and when it last was. */
import { type ReactNode, useState } from 'react';
import type { Fencing, Trial } from '../core/api/inventory.ts';
import { propose } from './data/draft.ts';
import { backend, useLive } from './data/live.ts';
import { useRequest } from './data/queries.ts';
import { FenceDeviceDialog } from './draft/forms/fence-device.tsx';
import { StepButton } from './overview/actions.tsx';
import {
  Button,
  Empty,
  Link,
  type PageProps,
  Pending,
  Sheet,
  State,
  Table,
  Title,
  TrialButton,
} from './parts/controls.tsx';
import { dialogStore } from './parts/dialog.tsx';
import { Permitted } from './parts/permitted.tsx';
import { Time } from './parts/text.tsx';

export function FencingPage({ overview }: PageProps): ReactNode {
  // The result of a test is no change of the cluster, so it brings no new revision.
  const [tests, setTests] = useState(0);
  const { answer: fencing, error } = useRequest<Fencing>('GET fencing', `${useLive().revision} ${tests}`);
  if (fencing === undefined) return <Pending error={error} />;
  return (
    <div className="page">
      <Title
        text="Fencing"
        hint={
          fencing.isEnabled
            ? 'a lost node is switched off before its services start elsewhere'
            : 'is disabled: services can run twice'
        }
      >
        {!fencing.isEnabled && (
          <Permitted to="configure">
            <Button kind="main" onClick={() => propose({ update: 'property stonith-enabled=true' })}>
              Enable…
            </Button>
          </Permitted>
        )}
      </Title>
      <div className="columns narrow-side">
        <div>
          <Nodes overview={overview} {...fencing} />
          <Devices {...fencing} onTested={() => setTests(count => count + 1)} />
          <Events {...fencing} />
        </div>
        <Levels {...fencing} />
      </div>
    </div>
  );
}

const Nodes = ({ overview, nodes, history }: PageProps & Fencing): ReactNode => (
  <Sheet title="Nodes" hint="with the devices that this node can use">
    <Table columns={['Node', 'Devices', 'Last success', '']}>
      {nodes.map(({ name, devices, failing }) => {
        const time = history.find(
          ({ target, action, state }) => target === name && action !== 'on' && state === 'success',
        )?.time;
        const isLost = overview.nodes.some(node => node.name === name && node.state === 'lost');
        return (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>
              {devices.length === 0 && <State name="attention">none from here</State>}
              <span className="actions">
                {devices.map(id => (
                  <State key={id} name={failing.includes(id) ? 'failed' : 'running'}>
                    {failing.includes(id) ? `${id} fails` : id}
                  </State>
                ))}
              </span>
            </td>
            <td>{time ? <Time value={time} /> : <span className="hint">none recorded</span>}</td>
            <td>
              <span className="actions">
                <Permitted to="configure">
                  <Button
                    aria-label={`Add a device for ${name}`}
                    onClick={() => dialogStore.set(<FenceDeviceDialog node={name} />)}
                  >
                    Add a device…
                  </Button>
                </Permitted>
                {isLost && <StepButton verb="confirm" subject={name} />}
                <StepButton verb="fence" subject={name} />
              </span>
            </td>
          </tr>
        );
      })}
    </Table>
  </Sheet>
);

const Devices = ({ devices, onTested }: Fencing & { readonly onTested: () => void }): ReactNode => (
  <Sheet title="Devices" hint="a test switches nothing">
    {devices.length === 0 ? (
      <Empty>
        There is no device. Each node needs one: its management board, a power switch or a hypervisor.
      </Empty>
    ) : (
      <Table columns={['Device', 'Last answer', '']}>
        {devices.map(({ id, agent, workedAt, problem }) => (
          <tr key={id}>
            <th scope="row">
              <Link to={{ page: '', resource: id }}>{id}</Link> <small>{agent}</small>
            </th>
            <td>
              {workedAt === null ? <span className="hint">none recorded</span> : <Time value={workedAt} />}{' '}
              {problem !== '' && <State name="failed">{problem}</State>}
            </td>
            <td>
              <Permitted to="fence">
                <TrialButton run={() => backend.request<Trial>(`POST fencing/${id}/test`).finally(onTested)}>
                  Test
                </TrialButton>
              </Permitted>
            </td>
          </tr>
        ))}
      </Table>
    )}
  </Sheet>
);

const Levels = ({ levels }: Fencing): ReactNode => (
  <Sheet title="Levels">
    {levels.length === 0 ? (
      <Empty>
        Any one device is enough. For an order of devices, add fencing_topology to the configuration.
      </Empty>
    ) : (
      <Table columns={['Target', 'Level', 'Devices']}>
        {levels.map(({ target, index, devices }) => (
          <tr key={`${target} ${index}`}>
            <th scope="row">{target}</th>
            <td>{index}</td>
            <td>{devices}</td>
          </tr>
        ))}
      </Table>
    )}
  </Sheet>
);

const SYMBOLS = { pending: 'busy', success: 'running', failed: 'failed' } as const;

const Events = ({ history }: Fencing): ReactNode => (
  <Sheet title="Past fencing">
    {history.length === 0 ? (
      <Empty>
        No node was fenced since the cluster started. Fence each node once, before an emergency does.
      </Empty>
    ) : (
      <Table columns={['Time', 'Action', 'Result', 'Details']}>
        {history.map(({ time, action, target, state, details }) => (
          <tr key={`${time} ${target} ${details}`}>
            <td>{time && <Time value={time} />}</td>
            <td>
              {action} of {target}
            </td>
            <td>
              <State name={SYMBOLS[state]}>{state}</State>
            </td>
            <td className="hint">{details}</td>
          </tr>
        ))}
      </Table>
    )}
  </Sheet>
);
