/** The processes, addresses and mounts that the starts of each resource have created. The records outlast the executor. */
import { unescape as decodeName } from 'node:querystring';
import { COUNT, list, optional, record, TEXT, type TypeOf } from '../../core/base/shape.ts';
import { RecordFolder } from '../record-folder.ts';

const OPEN = { isOpen: true };
const PROCESSES = list(record({ pid: COUNT, startTime: TEXT, image: optional(TEXT) }, OPEN));
/** The fields of its `Mount`. `further`: the other mount points of the disk on the host. */
const DISK = record(
  { number: TEXT, type: TEXT, source: TEXT, options: TEXT, mountPoint: TEXT, further: list(TEXT) },
  OPEN,
);
const SERVICE = record(
  {
    processes: PROCESSES,
    /** Processes that a daemon of another resource seems to have started for this one. */
    borrowed: optional(PROCESSES),
    /** The service itself: see `selectMain`. */
    main: optional(PROCESSES),
    /** Processes that an earlier run of the service had left before its start. */
    foreign: optional(PROCESSES),
    /** The keys of addresses and mounts. */
    objects: optional(list(TEXT)),
    /** The keys of the objects that a parameter names, but that the service has not added. */
    foreignObjects: optional(list(TEXT)),
    /** The disk that a file system has had mounted, if any: see `service-disks.ts`. */
    disks: optional(list(DISK)),
    /** The mount that has passed the test of `verify-writes`, if any. */
    writableMounts: optional(list(TEXT)),
  },
  OPEN,
);

export type RecordedDisk = TypeOf<typeof DISK>;
type ServiceRecord = TypeOf<typeof SERVICE>;

export class ServiceRecords {
  readonly #folder: RecordFolder<ServiceRecord>;
  readonly #records = new Map<string, ServiceRecord>();

  constructor(stateFolder: string, reportUnreadable: (message: string) => void) {
    this.#folder = new RecordFolder({
      path: `${stateFolder}/services`,
      format: 'service processes',
      shape: SERVICE,
      // The records of active resources are in the same place: the executor logs the problem for both.
      reportProblem: () => undefined,
      reportUnreadable,
    });
    for (const name of this.#folder.list()) {
      const saved = this.#folder.read(name);
      if (saved !== undefined) this.#records.set(decodeName(name), saved);
    }
  }

  get(resource: string): Required<ServiceRecord> {
    const saved: Partial<ServiceRecord> = this.#records.get(resource) ?? {};
    const {
      processes = [],
      borrowed = [],
      main = [],
      foreign = [],
      objects = [],
      foreignObjects = [],
      disks = [],
      writableMounts = [],
    } = saved;
    return { processes, borrowed, main, foreign, objects, foreignObjects, disks, writableMounts };
  }

  listOthers(resource: string): readonly string[] {
    return [...this.#records.keys()].filter(other => other !== resource);
  }

  update(resource: string, change: Partial<ServiceRecord>): void {
    const next = { ...this.get(resource), ...change };
    if (JSON.stringify(next) === JSON.stringify(this.get(resource))) return;
    const isEmpty = Object.values(next).every(({ length }) => length === 0);
    if (isEmpty) this.#records.delete(resource);
    else this.#records.set(resource, next);
    this.#folder.save(encodeURIComponent(resource), isEmpty ? undefined : next);
  }
}
