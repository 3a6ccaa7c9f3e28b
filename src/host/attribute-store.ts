/** Saves the transient attributes for the next `pacemakerd`, in a file that is deleted when the host restarts. */
import { list, record, type TypeOf } from '../core/base/shape.ts';
import { ATTRIBUTE_STATE, type AttributeState } from '../core/messages/attributes.ts';
import { RecordFolder, type RecordFolderOptions } from './record-folder.ts';

const FILE = 'attributes.json';
const SAVED_ATTRIBUTES = record({ attributes: list(ATTRIBUTE_STATE) }, { isOpen: true });

export class AttributeStore {
  readonly #folder: RecordFolder<TypeOf<typeof SAVED_ATTRIBUTES>>;

  constructor(options: RecordFolderOptions) {
    this.#folder = new RecordFolder({
      ...options,
      format: 'saved attributes',
      shape: SAVED_ATTRIBUTES,
      // Version 1 is only the list.
      convert: value => (Array.isArray(value) ? { attributes: value } : value),
    });
  }

  /** Without a valid file, the node gets the attributes of its peers. */
  read(): readonly AttributeState[] {
    return this.#folder.read(FILE)?.attributes ?? [];
  }

  save(attributes: readonly AttributeState[]): void {
    this.#folder.save(FILE, { attributes });
  }

  clear(): void {
    this.#folder.save(FILE, undefined);
  }
}
