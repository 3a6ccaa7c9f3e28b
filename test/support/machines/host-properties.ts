import type { HostProperties } from '../../../src/core/daemons/contract.ts';

/** For tests of single daemons. */
export const TEST_HOST: HostProperties = {
  clusterInfrastructure: 'corosync',
  incarnation: 'boot/1',
  watchdogTimeout: undefined,
  processors: 8,
  zoneOffset: 0,
  measureLoad: () => ({ loadAverage: 0, daemonLoad: 0 }),
};
