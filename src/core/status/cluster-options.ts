import { memoize } from '../base/memoize.ts';
import { BOOTSTRAP_SET, type ClusterOptionReader, createOptionReader } from '../cib/cluster-options.ts';
import { isTrue } from '../model/boolean.ts';
import type { ClusterOptionName } from '../model/options/registry.ts';
import { parseScore, type Score, ZERO } from '../model/score.ts';
import { attribute, type XmlElement } from '../xml/element.ts';
import type { ClusterOptions, HealthOptions, PlacementStrategy, QuorumPolicy } from './cluster-status.ts';
import { type RuleReader, readAttributeSets } from './configuration/attribute-sets.ts';

/** Reads the cluster options. `no-quorum-policy=fence` is valid only if the cluster has had quorum. */
export function readSchedulerOptions(
  rules: RuleReader,
  cib: XmlElement,
  config: XmlElement | undefined,
  quorate: boolean,
): ClusterOptions {
  const values = new Map<string, string>();
  readAttributeSets(rules, config, 'cluster_property_set', values, {}, BOOTSTRAP_SET);
  const { text, flag, duration } = createOptionReader(values);
  const fencingEnabled = flag('fencing-enabled');
  return {
    values,
    noQuorumPolicy: parseQuorumPolicy(text('no-quorum-policy'), {
      fencingEnabled,
      mayPanic: quorate || isTrue(attribute(cib, 'no-quorum-panic')),
    }),
    fencingEnabled,
    fencingAction: parseFencingAction(text('fencing-action')),
    fencingTimeout: duration('fencing-timeout'),
    priorityFencingDelay: duration('priority-fencing-delay'),
    concurrentFencing: flag('concurrent-fencing'),
    startupFencing: fencingEnabled && flag('startup-fencing'),
    haveWatchdog: flag('have-watchdog'),
    haveFencing: flag('have-watchdog'),
    symmetric: flag('symmetric-cluster'),
    maintenanceMode: flag('maintenance-mode'),
    stopAll: flag('stop-all-resources'),
    stopRemovedResources: flag('stop-removed-resources'),
    cancelRemovedActions: flag('cancel-removed-actions'),
    startFailureIsFatal: flag('start-failure-is-fatal'),
    probes: flag('enable-startup-probes'),
    placementStrategy: parsePlacementStrategy(text('placement-strategy')),
    shutdownLock: flag('shutdown-lock'),
    shutdownLockLimit: duration('shutdown-lock-limit'),
    nodePendingTimeout: duration('node-pending-timeout'),
    fenceRemoteWithoutQuorum: flag('fence-remote-without-quorum'),
    unfencing: isUnfencingConfigured(cib),
    clusterDelay: text('cluster-delay') ?? '60s',
    health: readHealthOptions(text),
  };
}

/** `poweroff` is an older name of `off`. An invalid action counts as the default. */
const parseFencingAction = (text: string | undefined): string =>
  text === 'off' || text === 'poweroff' ? 'off' : 'reboot';

function parseQuorumPolicy(
  text: string | undefined,
  { fencingEnabled, mayPanic }: { readonly fencingEnabled: boolean; readonly mayPanic: boolean },
): QuorumPolicy {
  switch (text) {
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
  return text === 'utilization' || text === 'minimal' || text === 'balanced' ? text : 'default';
}

function readHealthOptions(text: ClusterOptionReader['text']): HealthOptions {
  const score = (name: ClusterOptionName): Score => parseHealthScore(text(name) ?? '');
  const minusInfinity = parseHealthScore('-INFINITY');
  const base = score('node-health-base');
  switch (text('node-health-strategy')) {
    case 'migrate-on-red':
      return { strategy: 'migrate-on-red', base: ZERO, green: ZERO, yellow: ZERO, red: minusInfinity };
    case 'only-green':
      return { strategy: 'only-green', base: ZERO, green: ZERO, yellow: minusInfinity, red: minusInfinity };
    case 'progressive':
    case 'custom':
      return {
        strategy: text('node-health-strategy') === 'custom' ? 'custom' : 'progressive',
        base,
        green: score('node-health-green'),
        yellow: score('node-health-yellow'),
        red: score('node-health-red'),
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
