/**
 * Which addresses and mounts belong to a service. Invariants:
 *
 * 1. One that a parameter names is the service's own if it has appeared during a start, and not if it existed before.
 * 2. Without such a record, as after a start by hand, only the usual agents have one, and only if there is no choice.
 * 3. `IPaddr2` takes over an address that it finds on its link, and removes it at the stop.
 * 4. A mount that the failed stop command of a unit has left stays its own: `systemctl reset-failed` deletes the evidence.
 * 5. A link can have one address with two prefixes. Their key is the same, so neither is the service's own.
 */
import type { Service } from '../../core/daemons/contract.ts';
import {
  type HostObject,
  isAddressAgent,
  listManagedObjects,
  listNamedObjects,
  readMounts,
  selectNamed,
} from './host-objects.ts';
import type { ServiceRecords } from './service-records.ts';

const listKeys = (objects: readonly { readonly key: string }[]): readonly string[] => [
  ...new Set(objects.map(({ key }) => key)),
];

/** Invariant 5. Otherwise the repeated stop would delete an address of the host, or of another resource. */
const isAmbiguous = (key: string, objects: readonly HostObject[]): boolean =>
  objects.filter(object => object.key === key && object.link !== undefined).length > 1;

export class ServiceObjects {
  readonly #records: ServiceRecords;

  constructor(records: ServiceRecords) {
    this.#records = records;
  }

  /** `isFirst`: see `Start`. */
  recordBeforeStart(service: Service, { isFirst }: { readonly isFirst: boolean }): void {
    const own = isFirst ? this.#records.get(service.resource).objects : this.list(service);
    const foreignObjects = listKeys(listNamedObjects(service)).filter(key => !own.includes(key));
    this.#records.update(service.resource, { foreignObjects });
  }

  /** A server can name the address that one of its `neighbours` adds at the same time. */
  recordStart(service: Service, neighbours: readonly Service[]): void {
    const { objects, foreignObjects } = this.#records.get(service.resource);
    const undisputed = listNamedObjects(service).filter(object =>
      neighbours.every(other => selectNamed([object], other).length === 0),
    );
    const added = listKeys([...undisputed, ...listManagedObjects(service)]).filter(
      key => !foreignObjects.includes(key),
    );
    this.#records.update(service.resource, { objects: [...new Set([...objects, ...added])] });
  }

  /** After a start that has succeeded, the only copy of the address is the one that the agent serves. */
  recordSuccess(service: Service): void {
    const copies = isAddressAgent(service) ? listNamedObjects(service) : [];
    if (copies.length === 1)
      this.#records.update(service.resource, { objects: listKeys(copies), foreignObjects: [] });
  }

  /** The stop will remove one of several candidates. That must not make the other one the service's own. */
  recordBeforeStop(service: Service): void {
    this.recordBeforeStart(service, { isFirst: false });
  }

  recordStop({ resource }: Service): void {
    this.#records.update(resource, { objects: [] });
  }

  /** `found`: see `unit-mounts.ts`. Returns the keys of the unit's mounts that exist. */
  renewUnitMounts({ resource }: Service, found: readonly string[]): readonly string[] {
    // Another resource may have mounted it during the start of the unit.
    const isClaimed = (key: string): boolean =>
      this.#records.listOthers(resource).some(other => this.#records.get(other).objects.includes(key));
    const own = [...this.#records.get(resource).objects, ...found.filter(key => !isClaimed(key))];
    const objects = own.length === 0 ? [] : listKeys(readMounts()).filter(key => own.includes(key));
    this.#records.update(resource, { objects });
    return objects;
  }

  /** The keys of the objects that exist. */
  list(service: Service): readonly string[] {
    const { objects, foreignObjects } = this.#records.get(service.resource);
    const named = listNamedObjects(service);
    const mayBeOwn = (key: string): boolean => !foreignObjects.includes(key) && !isAmbiguous(key, named);
    if (objects.length > 0) return listKeys(named).filter(key => objects.includes(key) && mayBeOwn(key));

    const candidates = listKeys(listManagedObjects(service)).filter(mayBeOwn);
    return candidates.length === 1 ? candidates : [];
  }
}
