/** Rows of `problem-table.ts`: settings that have no effect, or are easily forgotten. */

import { findMissingCapacities } from './capacities.ts';
import { findFencingSettings, findForgottenSettings } from './cluster-settings.ts';
import { findIgnoredOptions } from './ignored-options.ts';
import { findIneffectiveOptions } from './ineffective-options.ts';
import { findIneffectiveSameFiles } from './same-files.ts';
import { findUnverifiedStops } from './unverified-stops.ts';

export const SETTING_KINDS = {
  'ineffective-value': {
    finders: [findIneffectiveOptions, findIneffectiveSameFiles],
    severities: ['attention'],
    meaning:
      'A declared value can never work, whichever tool has written it. An option such as `check-url` is not valid, or is set on a group. Or `same-files` has commas, a wildcard, a relative path, or a path that the active node lacks.',
    page: 'operating/health.md#a-value-that-can-never-work',
    warns: 'yes',
    alerts: { no: 'configuration' },
  },
  'no-capacity': {
    finders: [findMissingCapacities],
    severities: ['attention'],
    meaning: 'A node has no capacity `memory`, so it takes no service that needs some.',
    page: 'operating/own-application.md#keep-a-host-from-running-out-of-memory',
    warns: 'yes',
    alerts: { no: 'configuration' },
  },
  'node-ignores-options': {
    finders: [findIgnoredOptions],
    severities: ['note'],
    meaning: "The daemon of a remote node is Pacemaker's, which ignores options such as `verify-stop`.",
    page: 'concepts/failures.md#shorter-outages',
    warns: { no: 'configuration' },
    alerts: { no: 'configuration' },
  },
  'unverified-stop': {
    finders: [findUnverifiedStops],
    severities: ['note'],
    meaning:
      '`verify-stop` finds no process, address or mount of an active service, so it cannot verify the stop.',
    page: 'concepts/failures.md#verify-stop',
    warns: { no: 'configuration' },
    alerts: { no: 'configuration' },
  },
  'fencing-disabled': {
    finders: [findFencingSettings],
    severities: ['attention'],
    meaning: 'Fencing is disabled. That gives a warning only in a cluster with storage or a primary.',
    page: 'operating/fencing.md#devices',
    warns: 'yes',
    alerts: { no: 'requested' },
  },
  'no-fence-device': {
    finders: [findFencingSettings],
    severities: ['failed'],
    meaning: 'Fencing is enabled, but no device is configured.',
    page: 'operating/fencing.md#devices',
    warns: 'yes',
    alerts: { no: 'configuration' },
  },
  'node-unfenceable': {
    finders: [findFencingSettings],
    severities: ['failed'],
    meaning:
      'No watchdog and no device can fence a node. Only the CIB counts: a device without a list of hosts counts for all nodes.',
    page: 'operating/fencing.md#devices',
    warns: 'yes',
    alerts: { no: 'configuration' },
  },
  maintenance: {
    finders: [findForgottenSettings],
    severities: ['attention'],
    meaning: 'The cluster is in maintenance mode.',
    page: 'operating/maintenance.md#work-on-the-whole-cluster',
    warns: { no: 'requested' },
    alerts: { no: 'requested' },
  },
  'move-constraint': {
    finders: [findForgottenSettings],
    severities: ['note'],
    meaning: 'A constraint remains from a move or a ban.',
    page: 'operating/maintenance.md#move-one-service',
    warns: { no: 'requested' },
    alerts: { no: 'requested' },
  },
} as const;
