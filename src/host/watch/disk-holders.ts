/**
 * The holders of a disk: the processes whose own mount namespace still has it after the host has unmounted it. A container with the
 * folder as a volume is one. A unit with `PrivateTmp=` is none, because the host's unmount reaches its namespace.
 */
import { readdirSync, readlinkSync } from 'node:fs';
import {
  listProcessIds,
  type ProcessEntry,
  readProcess,
  readProcessFile,
} from '../../system/process-table.ts';
import { type Mount, parseMountTable, selectMountsOf } from './mount-table.ts';

export interface Container {
  readonly runtime: 'docker' | 'podman';
  readonly id: string;
}

/** The supervisors that would start a killed process again. */
interface Supervisors {
  /** A service of the host's systemd. */
  readonly unit: string | undefined;
  readonly container: Container | undefined;
}

export interface Holder extends ProcessEntry, Supervisors {
  readonly namespace: string;
}

interface Thread {
  readonly pid: number;
  /** Its folder below that of the process. */
  readonly folder: string;
  readonly namespace: string;
}

/** Only slices are above a unit of the host. A deeper service belongs to the systemd of a container or of a user. */
const UNIT_GROUP = /^\d+:(?:name=systemd)?:(?:\/[^/\n]+\.slice)*\/(?<unit>[^/\n]+\.service)(?:\/|$)/m;
const CONTAINER_GROUP = /\/(?<prefix>docker|libpod)(?:-payload)?[-/](?<id>[\da-f]{64})\b/;

/** `groups` is the text of `/proc/PID/cgroup`. */
export function parseSupervisors(groups: string): Supervisors {
  const { prefix, id } = CONTAINER_GROUP.exec(groups)?.groups ?? {};
  const runtime = prefix === 'docker' ? 'docker' : 'podman';
  return { unit: UNIT_GROUP.exec(groups)?.groups?.unit, container: id ? { runtime, id } : undefined };
}

export const readSupervisors = (pid: number): Supervisors =>
  parseSupervisors(readProcessFile(pid, 'cgroup') ?? '');

function readNamespace(pid: number, folder = '.'): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/${folder}/ns/mnt`);
  } catch {
    return undefined;
  }
}

/** Each thread can have a namespace of its own, and the first one can end before the others. */
function listThreads(pid: number): readonly Thread[] {
  try {
    return readdirSync(`/proc/${pid}/task`).flatMap(id => {
      const folder = `task/${id}`;
      const namespace = readNamespace(pid, folder);
      return namespace === undefined ? [] : { pid, folder, namespace };
    });
  } catch {
    return [];
  }
}

function describeHolder({ pid, namespace }: Thread): readonly Holder[] {
  const entry = readProcess(pid);
  if (entry === undefined) return [];

  // podman gives a container a control group of its own. Only its parent stays in the unit that has started it.
  const { unit, container } = readSupervisors(pid);
  const parentUnit = container && readSupervisors(entry.parent).unit;
  return [{ ...entry, namespace, container, unit: unit ?? parentUnit }];
}

export function listHolders(disk: Pick<Mount, 'number' | 'type'>): readonly Holder[] {
  // The two differ if an administrator has given the executor's unit private mounts.
  const hostNamespaces = [readNamespace(1), readNamespace(process.pid)];
  const threads = listProcessIds()
    .filter(pid => pid !== 1 && pid !== process.pid)
    .flatMap(listThreads)
    .filter(({ namespace }) => !hostNamespaces.includes(namespace));

  // The mount table of a process lacks the mounts outside its root folder. So a single member of a namespace may show the disk.
  const showsDisk = ({ pid, folder }: Thread): boolean =>
    selectMountsOf(disk, parseMountTable(readProcessFile(pid, `${folder}/mountinfo`) ?? '')).length > 0;

  return [...Map.groupBy(threads, ({ namespace }) => namespace).values()]
    .map(members => [...new Map(members.map(thread => [thread.pid, thread])).values()])
    .filter(members => members.some(showsDisk))
    .flatMap(members => members.flatMap(describeHolder));
}
