/**
 * Which unit *pulls in* which on a host: the start of the first makes systemd start the second, as with `Wants=` or a timer.
 * The lines of /etc/fstab count as they are written, because systemd reads a changed file only at the next boot or reload.
 */

import { listValues, type Probe } from '../observation/observe.ts';
import { formatShellCall } from '../system/ssh/shell-files.ts';
import { normalizeFolder } from './services.ts';

const BOOT_TARGETS =
  'default graphical multi-user basic sysinit sockets timers paths local-fs remote-fs network-online machines'
    .split(' ')
    .map(name => `${name}.target`);

const PULLING = ['Wants', 'Requires', 'BindsTo', 'Upholds', 'Triggers', 'OnFailure', 'OnSuccess'];
const FSTAB = '/etc/fstab';
const QUADLET = /^\/.+\.(?:container|pod|kube)$/;

export const isBootTarget = (unit: string): boolean => BOOT_TARGETS.includes(unit);

/** It starts another unit at any time while it is active. */
export const isTrigger = (unit: string): boolean => /\.(?:timer|socket|path|automount)$/.test(unit);

/** A mount that systemd can perform. */
export interface Mount {
  readonly unit: string;
  readonly folder: string;
  /** The name of the disk, or the source of a bind mount. */
  readonly source: string;
  /** The options of a line of /etc/fstab. Absent for a unit with a file. */
  readonly options?: readonly string[];
}

export interface StartGraph {
  readonly listPullers: (unit: string) => readonly string[];
  readonly listPulled: (unit: string) => readonly string[];
  /** The main name of a unit that has several. */
  readonly getId: (name: string) => string;
  readonly isActive: (unit: string) => boolean;
  /** The file from which podman generates the unit. */
  readonly findQuadlet: (unit: string) => string | undefined;
  readonly mounts: readonly Mount[];
  /** The path of a disk without links. Nothing for any other source. */
  readonly findDisk: (name: string) => string | undefined;
}

type Edge = readonly [puller: string, pulled: string];
type Properties = ReadonlyMap<string, string>;

/** As `systemd-escape --path`. */
function escapePath(path: string): string {
  const toCode = (text: string): string => Buffer.from(text).toString('hex').replace(/../g, '\\x$&');
  const escaped = normalizeFolder(path)
    .slice(1)
    .replace(/^\.|[^\w:./]/gu, toCode);
  return escaped.replaceAll('/', '-') || '-';
}

/** The mount units of a path and of the folders above it. */
const listMountsFor = (path: string): readonly string[] =>
  path.startsWith('/')
    ? path.split('/').map((_, i, parts) => `${escapePath(parts.slice(0, i + 1).join('/') || '/')}.mount`)
    : [];

function parseFstabLine(line: string): Mount {
  const [source = '', place = '', ...options] = line.split(' ');
  const folder = normalizeFolder(place);
  const unit = place.startsWith('/') ? `${escapePath(folder)}.mount` : `${escapePath(source)}.swap`;
  return { unit, folder, source, options };
}

export const isAutomount = ({ options }: Mount): boolean => options?.includes('x-systemd.automount') === true;

/** See systemd.mount(5). */
function listFstabEdges(mount: Mount): readonly Edge[] {
  const { unit, folder, source, options = [] } = mount;
  const listOption = (name: string): readonly string[] =>
    listValues(options.join('\n').replaceAll('=', ' '), `x-systemd\\.(?:${name})`);

  const owners = listOption('wanted-by|required-by');
  const isAtBoot = isAutomount(mount) || (owners.length === 0 && !options.includes('noauto'));
  const needs = [folder, source, ...listOption('requires|wants|requires-mounts-for|wants-mounts-for')];
  return [
    ...(isAtBoot ? ['local-fs.target'] : owners).map((owner): Edge => [owner, unit]),
    ...needs
      .flatMap(need => (need.startsWith('/') ? listMountsFor(need) : need))
      .map((pulled): Edge => [unit, pulled]),
  ];
}

const listWords = (unit: Properties, ...names: readonly string[]): readonly string[] =>
  names.flatMap(name => unit.get(name)?.match(/\S+/g) ?? []);

const readId = (unit: Properties): string => unit.get('Id') ?? '';

const listUnitEdges = (unit: Properties): readonly Edge[] =>
  [
    ...listWords(unit, ...PULLING),
    ...listWords(unit, 'RequiresMountsFor', 'WantsMountsFor').flatMap(listMountsFor),
  ].map(pulled => [readId(unit), pulled]);

function parseLink(path: string): Edge {
  const [folder = '', unit = ''] = path.split('/').slice(-2);
  return [folder.replace(/\.\w+$/, ''), unit];
}

function parseUnits(output: string): readonly Properties[] {
  const parseBlock = (block: string): Properties =>
    new Map([...block.matchAll(/^(\w+)=(.*)/gm)].map(([, name = '', value = '']) => [name, value]));
  return output
    .split('\n\n')
    .map(parseBlock)
    .filter(unit => unit.has('Id'));
}

/** systemd also has a unit for each mount that the cluster has made, but no file for it. */
function readUnitMount(unit: Properties): readonly Mount[] {
  const source = unit.get('What');
  const isDefined = readId(unit).endsWith('.mount') && Boolean(unit.get('FragmentPath'));
  return isDefined && source
    ? [{ unit: readId(unit), folder: normalizeFolder(unit.get('Where')), source }]
    : [];
}

function parseStartGraph(output: string): StartGraph {
  const { generated = [], units = [] } = Object.groupBy(parseUnits(output), unit =>
    unit.get('SourcePath') === FSTAB ? 'generated' : 'units',
  );
  const lines = listValues(output, 'fstab').map(parseFstabLine);
  const ids = new Map(
    units.flatMap(unit => listWords(unit, 'Names').map(name => [name, readId(unit)] as const)),
  );
  const getId = (name: string): string => ids.get(name) ?? name;

  // These links stay until the next reload, also after the administrator has corrected /etc/fstab or PostgreSQL's start.conf.
  const generatedIds = new Set(generated.map(readId));
  const mayBeOutdated = ([puller, pulled]: Edge): boolean =>
    (puller.endsWith('-fs.target') && generatedIds.has(pulled)) ||
    (puller === 'postgresql.service' && pulled.startsWith('postgresql@'));

  const edges = [
    ...units.flatMap(listUnitEdges).filter(edge => !mayBeOutdated(edge)),
    ...listValues(output, 'link').map(parseLink),
    ...lines.flatMap(listFstabEdges),
  ]
    .map(([puller, pulled]): Edge => [getId(puller), getId(pulled)])
    .filter(([puller, pulled]) => puller !== pulled);
  const byPuller = Map.groupBy(edges, ([puller]) => puller);
  const byPulled = Map.groupBy(edges, ([, pulled]) => pulled);

  const active = new Set(units.filter(unit => unit.get('ActiveState') === 'active').map(readId));
  const sources = new Map(units.map(unit => [readId(unit), unit.get('SourcePath')]));
  const disks = new Map(
    listValues(output, 'disk').map(line => line.split(/ (.*)/, 2).reverse() as [string, string]),
  );
  return {
    listPullers: unit => [...new Set(byPulled.get(unit)?.map(([puller]) => puller))],
    listPulled: unit => byPuller.get(unit)?.map(([, pulled]) => pulled) ?? [],
    getId,
    isActive: unit => active.has(unit),
    findQuadlet: unit => QUADLET.exec(sources.get(unit) ?? '')?.[0],
    mounts: [...lines, ...units.flatMap(readUnitMount)],
    findDisk: name => disks.get(name),
  };
}

/** The graph has all that a boot, a trigger or one of `units` can start. `disks` are the names for `findDisk`. */
export const probeStartGraph = (units: readonly string[], disks: readonly string[]): Probe<StartGraph> => ({
  script: formatShellCall('node-check/scripts/start-graph.sh', disks.join('\n'), ...BOOT_TARGETS, ...units),
  read: parseStartGraph,
});
