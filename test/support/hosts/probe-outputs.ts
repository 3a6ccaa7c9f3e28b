/** The answer of a simulated host to an observation. */
import assert from 'node:assert/strict';
import { formatHeading } from '../../../src/observation/observe.ts';

/** What the script of each probe prints. A function is called only if its probe runs. */
export type ProbeOutputs = Readonly<Record<string, string | (() => string)>>;

/** A probe without an output fails the test. */
export function answerProbes(names: readonly string[], outputs: ProbeOutputs): string {
  const sections = names.map(name => {
    const output = outputs[name] ?? assert.fail(`the host has no output for the probe ${name}`);
    return formatHeading(name) + (typeof output === 'string' ? output : output());
  });
  return `time ${Date.now() / 1000}\n${sections.join('')}`;
}

/** A host with the packages, on which nothing runs. */
export const NEW_HOST: ProbeOutputs = {
  platform: 'none',
  version: '',
  programs: 'systemctl\ncorosync\ncorosync-qdevice\npacemakerd\n',
  connection: '',
  units: '',
  sbd: '',
  hasDlm: '',
  hasResources: '',
  votes: '',
  loadedAddresses: '',
  configuration: '',
  agentSettings: '',
  watchdogs: '/dev/watchdog',
  mounts: '',
  clusterGroups: '120',
  key: 'digest 1',
  corosyncSeconds: '600',
  usedPercent: '10%',
  account: '',
  hasTimer: '',
  memoryKiB: '',
  isInstalling: '',
  refusal: '',
  linkInterfaces: '',
  multipath: '',
  loadedValues: '',
  loadedConsensus: '',
  deviceStatus: '',
  folders: '',
  domains: '',
  groupMembers: '',
  runsReplacedProgram: '',
  runsReplacedWeb: '',
  pauses: '',
  brokenLinks: '',
  linkAddresses: '',
  fencing: 'tested',
  boundAddresses: '',
  names: '',
  unreachable: '',
  remotePort: '',
  loadState: 'loaded',
  freeMegabytes: '900',
};
