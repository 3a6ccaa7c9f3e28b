/**
 * Can anything but the cluster start a unit, or mount a disk? It would then be active on two hosts. A *starter* is a unit that a boot
 * starts, an active trigger such as a timer, or a unit that the cluster runs for another service.
 */

import type { HostFinding } from '../core/cib/node-checks.ts';
import type { Layout } from '../core/messages/inspection.ts';
import { quoteIfNeeded } from '../system/ssh/host-command.ts';
import { selectServices } from './boot-files.ts';
import { type Check, normalizeFolder, parseDiskTag, type ServiceResult, type Subject } from './services.ts';
import {
  isAutomount,
  isBootTarget,
  isTrigger,
  type Mount,
  probeStartGraph,
  type StartGraph,
} from './start-graph.ts';
import { findUnitName, listUnits, type Units } from './units.ts';

/** A unit that only the cluster may start for the resource `id`. `mount` is present if that resource is a `Filesystem`. */
interface Claim {
  readonly id: string;
  readonly unit: string;
  readonly mount?: Mount;
}

interface Host {
  readonly graph: StartGraph;
  /** The units and mounts of the cluster that run on one host. Those of one service have the same number. */
  readonly serviceOf: ReadonlyMap<string, number>;
  /** All units that the cluster starts, also those of clones. */
  readonly clusterUnits: ReadonlySet<string>;
}

function getDisk({ parameters }: Subject): string {
  const device = parameters.get('device') ?? '';
  return parseDiskTag(device)?.text ?? device;
}

function listMountClaims(graph: StartGraph, service: Subject): readonly Claim[] {
  const folder = normalizeFolder(service.parameters.get('directory') ?? '-');
  const disk = graph.findDisk(getDisk(service));
  return graph.mounts
    .filter(mount => mount.folder === folder || (disk !== undefined && graph.findDisk(mount.source) === disk))
    .map(mount => ({ id: service.id, unit: mount.unit, mount }));
}

const listLoadedUnits = (service: Subject, units: Units): readonly string[] =>
  listUnits(service)
    .flatMap(name => units.get(name) ?? [])
    .filter(unit => unit.getText('LoadState') === 'loaded')
    .map(unit => unit.getText('Id'));

const isFolder = (part: string): boolean => part.startsWith('/');

const listUnitNames = (parts: readonly string[]): readonly string[] =>
  parts.flatMap(part => findUnitName(part) ?? []);

function describeHost(graph: StartGraph, { services, clones }: Layout): Host {
  const listIds = (parts: readonly string[]): readonly string[] => listUnitNames(parts).map(graph.getId);
  const listMounts = (parts: readonly string[]): readonly string[] => {
    const folders = parts.filter(isFolder).map(normalizeFolder);
    return graph.mounts.filter(({ folder }) => folders.includes(folder)).map(({ unit }) => unit);
  };
  const entries = services.flatMap((parts, i) =>
    [...listIds(parts), ...listMounts(parts)].map(unit => [unit, i] as const),
  );
  return {
    graph,
    serviceOf: new Map(entries),
    clusterUnits: new Set(listIds([...services.flat(), ...clones])),
  };
}

/** The unit and all that `listNext` reaches from it, the nearest first. */
function trace(unit: string, listNext: (unit: string) => readonly string[]): readonly string[] {
  const reached = new Set([unit]);
  for (const current of reached) for (const next of listNext(current)) reached.add(next);
  return [...reached];
}

const isEnabled = ({ graph }: Host, unit: string): boolean => graph.listPullers(unit).some(isBootTarget);

/** A trigger that the cluster starts, also through its service, is rightly active on the host of that service. */
const isStrayTrigger = ({ graph, clusterUnits }: Host, unit: string): boolean =>
  isTrigger(unit) &&
  graph.isActive(unit) &&
  ![unit, ...graph.listPullers(unit)].some(starter => clusterUnits.has(starter));

const findLine = ({ graph }: Host, unit: string): Mount | undefined =>
  graph.mounts.find(mount => mount.unit === unit && mount.options !== undefined);

const nameUnit = (host: Host, unit: string): string => {
  const line = findLine(host, unit);
  return line === undefined ? unit : `the line for ${line.folder} in /etc/fstab`;
};

/** The name of a mount unit can have a backslash, which a shell would drop. A disabled trigger would stay active. */
function adviseEnding(host: Host, starter: string): string {
  const line = findLine(host, starter);
  if (line !== undefined)
    return `${isAutomount(line) ? 'delete its option x-systemd.automount' : 'give it the option noauto'} in /etc/fstab`;

  // `systemctl disable` changes nothing for a generated unit.
  const quadlet = host.graph.findQuadlet(starter);
  if (quadlet !== undefined)
    return `delete the section [Install] of ${quadlet}, and run "systemctl daemon-reload"`;

  const verb = isTrigger(starter) ? 'disable --now' : 'disable';
  return `"systemctl ${isEnabled(host, starter) ? verb : 'stop'} ${quoteIfNeeded(starter)}" ends that`;
}

const describeDanger = ({ id, mount }: Claim): string =>
  mount === undefined
    ? `${id} can start outside the cluster, and it would run twice`
    : `${id} can be mounted on two hosts, which can destroy its data`;

/** `starter` is the unit of the claim, or its own trigger. */
function describeDirectStart(host: Host, claim: Claim, starter: string): string {
  const { id, unit, mount } = claim;
  if (mount?.options !== undefined)
    return `/etc/fstab mounts ${mount.folder} at boot, so ${describeDanger(claim)}; delete that line`;

  const remedy = adviseEnding(host, starter);
  if (!isEnabled(host, starter)) return `${starter} is active, so ${describeDanger(claim)}; ${remedy}`;
  return mount === undefined
    ? `${starter} is enabled, so a boot can start ${id} outside the cluster, and it would run twice; ${remedy}`
    : `${unit} mounts ${mount.folder} at boot, so ${describeDanger(claim)}; ${remedy}`;
}

/** The cluster needs neither a line nor a unit to mount a disk. */
function describeIndirectStart(host: Host, claim: Claim, puller: string, starter: string): string {
  const { unit, mount } = claim;
  const origin = starter === puller ? '' : `, which ${nameUnit(host, starter)} starts,`;
  const remedy =
    mount === undefined
      ? `delete that dependency of ${puller}, and run "systemctl daemon-reload"`
      : `delete ${nameUnit(host, unit)}, and run "systemctl daemon-reload"`;
  const effect = mount === undefined ? `pulls in ${unit}` : `makes systemd mount ${mount.folder}`;
  return `${nameUnit(host, puller)}${origin} ${effect}, so ${describeDanger(claim)}; ${remedy}`;
}

/** One sentence for each way from a boot or a trigger to the unit. */
function listStarts(host: Host, claim: Claim): readonly string[] {
  const { graph } = host;
  const listOtherPullers = (unit: string) => graph.listPullers(unit).filter(puller => puller !== claim.unit);
  return graph.listPullers(claim.unit).flatMap(puller => {
    if (isBootTarget(puller)) return describeDirectStart(host, claim, claim.unit);

    const starter = trace(puller, listOtherPullers).find(
      unit => isEnabled(host, unit) || isStrayTrigger(host, unit),
    );
    if (starter === undefined) return [];
    return starter === puller && isTrigger(starter)
      ? describeDirectStart(host, claim, starter)
      : describeIndirectStart(host, claim, puller, starter);
  });
}

/** The cluster can place two services on different hosts, and systemd then starts the pulled unit on both. Either end can be the new one. */
function listCrossings(host: Host, { unit }: Claim): readonly string[] {
  const { graph, serviceOf, clusterUnits } = host;
  const crosses = (puller: string, pulled: string): boolean =>
    clusterUnits.has(puller) && serviceOf.has(pulled) && serviceOf.get(puller) !== serviceOf.get(pulled);
  const describe = (puller: string, pulled: string): string =>
    `${puller} pulls in ${nameUnit(host, pulled)}, but the cluster can run the two on different hosts, so the second would be active twice; put their resources into one group in the same change, or delete that dependency`;

  return [
    ...trace(unit, graph.listPullers).flatMap(puller =>
      crosses(puller, unit) ? describe(puller, unit) : [],
    ),
    ...trace(unit, graph.listPulled).flatMap(pulled => (crosses(unit, pulled) ? describe(unit, pulled) : [])),
  ];
}

/** A second copy does no harm here. But systemd orders the stop of a unit after that of the cluster only if the cluster has started it. */
function describeEarlyStop(host: Host, { id, unit }: Claim): string {
  const isQuadlet = host.graph.findQuadlet(unit) !== undefined;
  const remedy = isQuadlet ? adviseEnding(host, unit) : `"systemctl disable --now ${unit}" ends that`;
  return `${unit} is enabled, so a reboot would stop ${id} before its address has left; ${remedy}`;
}

function judgeClaim(host: Host, service: Claimant, claim: Claim): readonly ServiceResult[] {
  const stopsEarly = service.guidesAddress === true && isEnabled(host, claim.unit);
  const starts = service.runsEverywhere ? [] : listStarts(host, claim);
  const texts = [
    ...starts,
    ...listCrossings(host, claim),
    ...(service.runsEverywhere && stopsEarly ? [describeEarlyStop(host, claim)] : []),
  ];
  const cause = claim.mount === undefined ? 'boot-start' : 'boot-mount';
  return [...new Set(texts)].map(text => [claim.id, { level: 'warning', cause, text } satisfies HostFinding]);
}

type Claimant = Subject & { readonly guidesAddress?: boolean };

export function checkStarters(
  services: readonly Claimant[],
  units: Units,
  layout: Layout,
): Check | undefined {
  const disks = selectServices(services, /^Filesystem$/);
  const ownUnits = services.flatMap(service => listLoadedUnits(service, units));
  if (ownUnits.length + disks.length === 0) return undefined;

  const clusterUnits = listUnitNames([...layout.services.flat(), ...layout.clones]);
  const { script, read } = probeStartGraph([...new Set([...ownUnits, ...clusterUnits])], disks.map(getDisk));
  const judge = (graph: StartGraph): readonly ServiceResult[] => {
    const host = describeHost(graph, layout);
    return services.flatMap(service =>
      [
        ...listLoadedUnits(service, units).map(unit => ({ id: service.id, unit })),
        ...(disks.includes(service) ? listMountClaims(graph, service) : []),
      ].flatMap(claim => judgeClaim(host, service, claim)),
    );
  };
  return { script, read: output => judge(read(output)) };
}
