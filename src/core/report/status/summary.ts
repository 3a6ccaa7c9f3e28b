import type { Instant } from '../../base/time.ts';
import { parseInterval } from '../../model/interval.ts';
import { readClusterOption } from '../../model/options/registry.ts';
import type { ClusterStatus } from '../../status/cluster-status.ts';
import { attribute, element, type XmlElement } from '../../xml/element.ts';
import { DAEMON_STATES, type DaemonState } from './daemon-state.ts';
import { formatNodeName } from './node-text.ts';
import { getFeatureSet } from './node-xml.ts';
import { formatTime } from './operation-text.ts';
import { countInstances, type InstanceCounts } from './resource-list.ts';

export type SummaryPart = 'stack' | 'dc' | 'times' | 'counts' | 'options';

export interface SummaryOptions {
  readonly parts: ReadonlySet<SummaryPart>;
  readonly now: Instant;
  readonly detail: boolean;
  readonly quiet: boolean;
  /** State of pacemakerd, if the status comes from a running cluster. */
  readonly daemonState?: DaemonState | undefined;
}

const getClusterStack = (status: ClusterStatus): string =>
  status.options.values.get('cluster-infrastructure') ?? 'unknown';
const getVersion = (status: ClusterStatus): string | undefined => status.options.values.get('dc-version');

function hasMixedVersions(status: ClusterStatus): boolean {
  const sets = new Set(status.nodes.flatMap(node => getFeatureSet(node) ?? []));
  return sets.size > 1;
}

/** The lines of the section `Cluster Summary`. */
export function summaryLines(status: ClusterStatus, options: SummaryOptions): readonly string[] {
  const { parts, now, quiet } = options;
  const lines: string[] = [];
  if (parts.has('stack')) lines.push(stackLine(status, options));
  // A missing DC is always reported.
  if (parts.has('dc') || status.dc === undefined) lines.push(dcLine(status, options));
  if (parts.has('times') && !quiet) {
    lines.push(
      `Last updated: ${formatTime(now, status.timeZone)}`,
      `Last change:  ${formatLastChange(status)}`,
    );
  }
  if (parts.has('counts')) lines.push(...countLines(status));
  if (parts.has('options')) lines.push(...optionLines(status));
  return lines;
}

const stackLine = (status: ClusterStatus, { daemonState }: SummaryOptions): string =>
  `Stack: ${getClusterStack(status)}${daemonState === undefined ? '' : ` (${DAEMON_STATES[daemonState]})`}`;

function dcLine(status: ClusterStatus, { detail }: SummaryOptions): string {
  const { dc, quorate } = status;
  if (dc === undefined) return 'Current DC: NONE';
  const mixed = hasMixedVersions(status) ? 'MIXED-VERSION ' : '';
  const name = formatNodeName(dc, { detail });
  const quorum = quorate ? 'with' : 'WITHOUT';
  const version = getVersion(status) ?? 'unknown';
  return `Current DC: ${name} (version ${version}) - ${mixed}partition ${quorum} quorum`;
}

function formatLastChange({ cib }: ClusterStatus): string {
  const part = (word: string, name: string) => {
    const value = attribute(cib, name);
    return value === undefined ? '' : ` ${word} ${value}`;
  };
  return [
    attribute(cib, 'cib-last-written') ?? '',
    part('by', 'update-user'),
    part('via', 'update-client'),
    part('on', 'update-origin'),
  ].join('');
}

function countLines(status: ClusterStatus): readonly string[] {
  const { length } = status.nodes;
  return [
    `${length} node${length === 1 ? '' : 's'} configured`,
    formatCounts(countInstances(status.resources)),
  ];
}

function formatCounts({ total, disabled, blocked }: InstanceCounts): string {
  const words = `${total} resource instance${total === 1 ? '' : 's'} configured`;
  if (disabled === 0 && blocked === 0) return words;
  const parts = [
    ...(disabled > 0 ? [`${disabled} DISABLED`] : []),
    ...(blocked > 0 ? [`${blocked} BLOCKED from further action due to failure`] : []),
  ];
  return blocked > 0 && disabled > 0
    ? `${words} (${disabled} DISABLED, ${blocked} BLOCKED from further action due to failure)`
    : `${words} (${parts.join(', ')})`;
}

const QUORUM_POLICIES = {
  freeze: 'Freeze resources',
  stop: 'Stop ALL resources',
  demote: 'Demote promotable resources and stop all other resources',
  ignore: 'Ignore',
  fence: 'Suicide',
} as const;

/** The cluster options on an HTML page, which has a section for them. */
export function optionPageLines(status: ClusterStatus): readonly string[] {
  const { maintenanceMode, stopAll } = status.options;
  const management = maintenanceMode
    ? 'DISABLED (the cluster will not attempt to start, stop, or recover services)'
    : stopAll
      ? 'STOPPED (the cluster will keep all resources stopped)'
      : 'enabled';
  return [...optionLines(status), `Resource management: ${management}`];
}

function optionLines({ options }: ClusterStatus): readonly string[] {
  return [
    `STONITH of failed nodes ${options.fencingEnabled ? 'enabled' : 'disabled'}`,
    `Cluster is ${options.symmetric ? '' : 'a'}symmetric`,
    `No quorum policy: ${QUORUM_POLICIES[options.noQuorumPolicy]}`,
  ];
}

/** The warning that the cluster does not manage its resources; `undefined` if it does. */
export function maintenanceText({ options }: ClusterStatus): string | undefined {
  if (options.maintenanceMode) {
    return [
      '              *** Resource management is DISABLED ***\n',
      '  The cluster will not attempt to start, stop or recover services\n',
    ].join('');
  }
  if (!options.stopAll) return undefined;
  return [
    '    *** Resource management is DISABLED ***\n',
    '  The cluster will keep all resources stopped\n',
  ].join('');
}

/** The element `summary`, if it has any content. */
export function summaryElements(status: ClusterStatus, options: SummaryOptions): readonly XmlElement[] {
  const { parts, now, quiet } = options;
  const children: XmlElement[] = [];
  if (parts.has('stack')) {
    children.push(
      element('stack', {
        type: getClusterStack(status),
        'pacemakerd-state': options.daemonState,
      }),
    );
  }
  if (parts.has('dc') || status.dc === undefined) children.push(dcElement(status));
  if (parts.has('times') && !quiet) {
    const of = (name: string) => attribute(status.cib, name) ?? '';
    children.push(
      element('last_update', { time: formatTime(now, status.timeZone) }),
      element('last_change', {
        time: of('cib-last-written'),
        user: of('update-user'),
        client: of('update-client'),
        origin: of('update-origin'),
      }),
    );
  }
  if (parts.has('counts')) {
    const { total, disabled, blocked } = countInstances(status.resources);
    children.push(
      element('nodes_configured', { number: status.nodes.length }),
      element('resources_configured', { number: total, disabled, blocked }),
    );
  }
  if (parts.has('options')) children.push(optionsElement(status));
  return children.length === 0 ? [] : [element('summary', {}, children)];
}

function dcElement(status: ClusterStatus): XmlElement {
  const { dc, quorate } = status;
  if (dc === undefined) return element('current_dc', { present: false });
  return element('current_dc', {
    present: true,
    version: getVersion(status) ?? '',
    name: dc.name,
    id: dc.id,
    with_quorum: quorate,
    mixed_version: hasMixedVersions(status),
  });
}

function optionsElement({ options }: ClusterStatus): XmlElement {
  const length = (name: 'fencing-timeout' | 'priority-fencing-delay') =>
    parseInterval(readClusterOption(name, options.values) ?? '0') ?? 0;
  return element('cluster_options', {
    'fencing-enabled': options.fencingEnabled,
    'fencing-timeout-ms': length('fencing-timeout'),
    'symmetric-cluster': options.symmetric,
    'no-quorum-policy': options.noQuorumPolicy === 'fence' ? 'suicide' : options.noQuorumPolicy,
    'maintenance-mode': options.maintenanceMode,
    'stop-all-resources': options.stopAll,
    'priority-fencing-delay-ms': length('priority-fencing-delay'),
    'stonith-enabled': options.fencingEnabled,
    'stonith-timeout-ms': length('fencing-timeout'),
  });
}
