/**
 * The devices whose reboot this node runs as `off` and a later `on`. Metadata do not show whether that is the same as the agent's
 * `reboot`: the `on` of `fence_azure_arm`, for example, can reopen the network of a running machine. So the list is fixed.
 */

import { equalsIgnoringCase } from '../../base/text.ts';
import { type Device, staysOff } from './device.ts';

/**
 * Each of these leaves its reboot to the agents' common library, which switches off, verifies that, and switches on. Read the source of
 * an agent before you add it. `on` must also be harmless when it is repeated: `fence_ilo` presses the power button, and is not listed.
 *
 * `off` must also prove as much as `reboot`. `fence_aws` counts an instance as off while it is still stopping, and can write. Only the
 * `on` within its `reboot` fails until the instance has stopped.
 */
const SPLIT_AGENTS: ReadonlySet<string> = new Set([
  // Management boards
  'fence_cisco_ucs',
  'fence_idrac',
  'fence_ilo3',
  'fence_ilo3_ssh',
  'fence_ilo4',
  'fence_ilo4_ssh',
  'fence_ilo5',
  'fence_ilo5_ssh',
  'fence_ilo_ssh',
  'fence_imm',
  'fence_ipmilan',
  'fence_ipmilanplus',
  'fence_redfish',
  // Power switches
  'fence_apc',
  'fence_apc_snmp',
  'fence_eaton_snmp',
  'fence_tripplite_snmp',
  // Hypervisors
  'fence_kubevirt',
  'fence_pve',
  'fence_rhevm',
  'fence_vbox',
  'fence_virsh',
  'fence_vmware_rest',
  'fence_vmware_soap',
]);

/** With one of these, the administrator has chosen the agent's actions. */
const ACTION_PARAMETERS = ['action', 'pcmk_reboot_action', 'pcmk_off_action', 'pcmk_on_action'];

export function splitsReboot(device: Device): boolean {
  const { agent, parameters, metadata } = device;
  if (!SPLIT_AGENTS.has(agent) || ACTION_PARAMETERS.some(name => name in parameters)) return false;

  // An agent without `reboot` leaves its target off, and the `on` of a device that unfences is not part of a reboot.
  if (metadata === undefined || !metadata.actions.includes('reboot') || staysOff(device)) return false;

  // With `cycle`, the device resets the host by one command. Some boards cannot switch on a host that they have switched off.
  return equalsIgnoringCase(parameters.method ?? metadata.defaultMethod ?? 'onoff', 'onoff');
}
