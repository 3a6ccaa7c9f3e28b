import { memoize } from '../base/memoize.ts';
import { lookUp } from '../base/table.ts';
import { type Duration, milliseconds } from '../base/time.ts';
import { isTrue, parseBoolean } from '../model/boolean.ts';
import { parseIntervalOrZero } from '../model/interval.ts';
import { parseScore, type Score, ZERO } from '../model/score.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { ClusterOptions, HealthOptions, PlacementStrategy, QuorumPolicy } from './cluster-status.ts';
import { type RuleReader, readAttributeSets } from './configuration/attribute-sets.ts';

/** Older names of options, which are still valid. */
const ALIASES: Readonly<Record<string, string>> = {
  'fencing-enabled': 'stonith-enabled',
  'fencing-action': 'stonith-action',
  'fencing-timeout': 'stonith-timeout',
  'fencing-watchdog-timeout': 'stonith-watchdog-timeout',
  'fencing-max-attempts': 'stonith-max-attempts',
  'stop-removed-resources': 'stop-orphan-resources',
  'cancel-removed-actions': 'stop-orphan-actions',
};

/** Reads the cluster options. `no-quorum-policy=fence` is valid only if the cluster has had quorum. */
export function readClusterOptions(
  rules: RuleReader,
  cib: XmlElement,
  config: XmlElement | undefined,
  quorate: boolean,
): ClusterOptions {
  const values = new Map<string, string>();
  readAttributeSets(rules, config, 'cluster_property_set', values, {}, 'cib-bootstrap-options');
  const readText = (name: string): string | undefined =>
    values.get(name) ?? values.get(lookUp(ALIASES, name) ?? name);
  const readFlag = (name: string, defaultValue: boolean): boolean =>
    parseBoolean(readText(name)) ?? defaultValue;
  const readTime = (name: string, defaultValue: number): Duration =>
    milliseconds(readText(name) === undefined ? defaultValue : parseIntervalOrZero(readText(name)));
  const fencingEnabled = readFlag('fencing-enabled', true);
  return {
    values,
    noQuorumPolicy: parseQuorumPolicy(readText('no-quorum-policy'), {
      fencingEnabled,
      mayPanic: quorate || isTrue(attribute(cib, 'no-quorum-panic')),
    }),
    fencingEnabled,
    fencingAction: parseFencingAction(readText('fencing-action')),
    fencingTimeout: readTime('fencing-timeout', 60_000),
    priorityFencingDelay: readTime('priority-fencing-delay', 0),
    concurrentFencing: readFlag('concurrent-fencing', true),
    startupFencing: fencingEnabled && readFlag('startup-fencing', true),
    haveWatchdog: readFlag('have-watchdog', false),
    haveFencing: readFlag('have-watchdog', false),
    symmetric: readFlag('symmetric-cluster', true),
    maintenanceMode: readFlag('maintenance-mode', false),
    stopAll: readFlag('stop-all-resources', false),
    stopRemovedResources: readFlag('stop-removed-resources', true),
    cancelRemovedActions: readFlag('cancel-removed-actions', true),
    startFailureIsFatal: readFlag('start-failure-is-fatal', true),
    probes: readFlag('enable-startup-probes', true),
    placementStrategy: parsePlacementStrategy(readText('placement-strategy')),
    shutdownLock: readFlag('shutdown-lock', false),
    shutdownLockLimit: readTime('shutdown-lock-limit', 0),
    nodePendingTimeout: readTime('node-pending-timeout', 0),
    fenceRemoteWithoutQuorum: readFlag('fence-remote-without-quorum', false),
    unfencing: isUnfencingConfigured(cib),
    clusterDelay: readText('cluster-delay') ?? '60s',
    health: readHealthOptions(readText),
  };
}

/** `poweroff` is an older name of `off`. An invalid action counts as the default. */
const parseFencingAction = (text: string | undefined): string =>
  text === 'off' || text === 'poweroff' ? 'off' : 'reboot';

function parseQuorumPolicy(
  text: string | undefined,
  { fencingEnabled, mayPanic }: { readonly fencingEnabled: boolean; readonly mayPanic: boolean },
): QuorumPolicy {
  switch (text?.toLowerCase()) {
    case 'ignore':
      return 'ignore';
    case 'freeze':
      return 'freeze';
    case 'demote':
      return 'demote';
    case 'fence':
    case 'suicide':
      return fencingEnabled && mayPanic ? 'fence' : 'stop';
    default:
      return 'stop';
  }
}

function parsePlacementStrategy(text: string | undefined): PlacementStrategy {
  const lower = text?.toLowerCase();
  return lower === 'utilization' || lower === 'minimal' || lower === 'balanced' ? lower : 'default';
}

function readHealthOptions(readText: (name: string) => string | undefined): HealthOptions {
  const score = (name: string, defaultValue: string): Score =>
    parseHealthScore(readText(name) ?? defaultValue);
  const minusInfinity = parseHealthScore('-INFINITY');
  const base = score('node-health-base', '0');
  switch (readText('node-health-strategy')?.toLowerCase()) {
    case 'migrate-on-red':
      return { strategy: 'migrate-on-red', base: ZERO, green: ZERO, yellow: ZERO, red: minusInfinity };
    case 'only-green':
      return { strategy: 'only-green', base: ZERO, green: ZERO, yellow: minusInfinity, red: minusInfinity };
    case 'progressive':
    case 'custom':
      return {
        strategy: readText('node-health-strategy')?.toLowerCase() === 'custom' ? 'custom' : 'progressive',
        base,
        green: score('node-health-green', '0'),
        yellow: score('node-health-yellow', '0'),
        red: score('node-health-red', '-INFINITY'),
      };
    default:
      return { strategy: 'none', base: ZERO, green: ZERO, yellow: ZERO, red: ZERO };
  }
}

const parseHealthScore = (text: string): Score => parseScore(text) ?? ZERO;

/** Whether a resource or the resource defaults require unfencing: a device must switch a node on before it runs resources. */
function isUnfencingConfigured(cib: XmlElement): boolean {
  for (const configuration of cib.children) {
    if (configuration.name !== 'configuration') continue;
    for (const section of configuration.children) {
      if (section.name !== 'resources' && section.name !== 'rsc_defaults') continue;
      if (section.children.some(containsUnfencing)) return true;
    }
  }
  return false;
}

const containsUnfencing = memoize(searchUnfencing);

function searchUnfencing(element: XmlElement): boolean {
  if (element.name === 'nvpair' && attribute(element, 'value') === 'unfencing') {
    const name = attribute(element, 'name');
    if (name === 'provides' || name === 'requires') return true;
  }
  return element.children.some(searchUnfencing);
}
