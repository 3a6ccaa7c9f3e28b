/** The options that fence agents of Debian 12 get, compared with those from Pacemaker's rules. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant, milliseconds } from '../../base/time.ts';
import type { FencingAction } from '../../messages/client.ts';
import { nodeName } from '../../model/names.ts';
import { element } from '../../xml/element.ts';
import * as executor from '../executor/executor.ts';
import { createAgentParameters, getAgentAction, type Parameters, readMetadata } from './device.ts';

const POWER = ['on', 'off', 'reboot', 'status', 'list', 'monitor'];
const DISK = ['on', 'off', 'status', 'monitor'];

/** Options that name the target, and actions, from the agents' metadata. */
const AGENTS: Readonly<
  Record<string, { readonly names: readonly string[]; readonly actions: readonly string[] }>
> = {
  fence_apc: { names: ['plug', 'port'], actions: POWER },
  fence_ipmilan: { names: ['plug', 'port'], actions: POWER },
  fence_vmware_soap: { names: ['plug', 'port'], actions: POWER },
  fence_virsh: { names: ['plug', 'port'], actions: POWER },
  fence_aws: { names: ['plug', 'port'], actions: POWER },
  fence_sbd: { names: ['plug', 'port'], actions: POWER },
  fence_scsi: { names: ['plug', 'port'], actions: DISK },
  fence_mpath: { names: ['plug', 'port'], actions: DISK },
  fence_kdump: { names: ['nodename'], actions: ['off', 'monitor'] },
  fence_dummy: { names: [], actions: POWER },
};

/** The options on the agent's standard input. */
function computeOptions(agent: string, action: FencingAction, parameters: Parameters): string {
  const { names = [], actions = [] } = AGENTS[agent] ?? {};
  const list = (name: string, item: string, values: readonly string[]) =>
    element(
      name,
      {},
      values.map(value => element(item, { name: value })),
    );
  const metadata = readMetadata(
    element('resource-agent', {}, [
      list('parameters', 'parameter', names),
      list('actions', 'action', actions),
    ]),
  );
  const device = { id: 'd', agent, parameters, metadata };
  const request = {
    kind: 'execute',
    action: {
      asker: 'fencer',
      call: 1,
      resource: 'd',
      agent: { standard: 'stonith', type: agent },
      operation: getAgentAction(device, action),
      interval: milliseconds(0),
      timeout: milliseconds(1000),
      parameters: createAgentParameters(device, nodeName('n1')),
    },
  } as const;
  const [, effects] = executor.step(executor.initial, { kind: 'request', request }, { now: instant(0) });
  const spawn = effects.find(effect => effect.kind === 'spawn');
  assert.ok(spawn !== undefined);
  const options = Object.entries({ ...spawn.parameters, action: spawn.action });
  return options
    .map(([name, value]) => `${name}=${value}`)
    .toSorted()
    .join(' ');
}

const CASES: readonly (readonly [agent: string, FencingAction, Parameters, options: string])[] = [
  [
    'fence_apc',
    'reboot',
    { ip: 'pdu', pcmk_host_map: 'n1:4;n2:5', pcmk_host_check: 'static-list' },
    'action=reboot ip=pdu nodename=n1 port=4',
  ],
  [
    'fence_ipmilan',
    'reboot',
    { ip: 'bmc', lanplus: '1', pcmk_host_list: 'n1', pcmk_reboot_action: 'off', pcmk_delay_base: '5s' },
    'action=off ip=bmc lanplus=1 nodename=n1 port=n1',
  ],
  [
    'fence_vmware_soap',
    'off',
    { ssl: '1', pcmk_host_argument: 'uuid' },
    'action=off nodename=n1 ssl=1 uuid=n1',
  ],
  ['fence_virsh', 'on', { pcmk_host_map: 'n1=vm-1' }, 'action=on nodename=n1 port=vm-1'],
  [
    'fence_aws',
    'reboot',
    { port: 'i-0815', region: 'eu' },
    'action=reboot nodename=n1 port=i-0815 region=eu',
  ],
  [
    'fence_sbd',
    'reboot',
    { devices: '/dev/sda1', 'stonith-timeout': '9' },
    'action=reboot devices=/dev/sda1 nodename=n1 port=n1',
  ],
  [
    'fence_scsi',
    'reboot',
    { devices: '/dev/sdb', provides: 'unfencing', pcmk_host_list: 'n1' },
    'action=off devices=/dev/sdb nodename=n1 port=n1',
  ],
  [
    'fence_mpath',
    'reboot',
    { key: '1', pcmk_off_action: 'status' },
    'action=status key=1 nodename=n1 port=n1',
  ],
  ['fence_kdump', 'off', { timeout: '60', pcmk_host_argument: 'none' }, 'action=off nodename=n1 timeout=60'],
  ['fence_kdump', 'reboot', { timeout: '60' }, 'action=off nodename=n1 port=n1 timeout=60'],
  ['fence_dummy', 'off', { action: 'on', type: 'file' }, 'action=off nodename=n1 port=n1 type=file'],
  ['fence_dummy', 'reboot', { action: 'off', type: 'file' }, 'action=off nodename=n1 port=n1 type=file'],
  [
    'fence_apc',
    'off',
    { port_as_ip: '1', pcmk_host_map: 'n1:10.0.0.1' },
    'action=off nodename=n1 port=10.0.0.1 port_as_ip=1',
  ],
  [
    'fence_ipmilan',
    'reboot',
    { plug: '7', method: 'cycle', timeout: '5' },
    'action=reboot method=cycle nodename=n1 plug=7 timeout=5',
  ],
];

for (const [agent, action, parameters, options] of CASES) {
  test(`${agent} gets its options for ${action}`, () => {
    assert.equal(computeOptions(agent, action, parameters), options);
  });
}
