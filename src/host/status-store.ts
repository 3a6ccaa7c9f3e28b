/** Saves parts of the CIB's status for the next `pacemakerd`, in files that are deleted when the host restarts. */
import { record, type Shape, type TypeOf } from '../core/base/shape.ts';
import type { XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { parseXml } from '../core/xml/parse.ts';
import { RecordFolder, type RecordFolderOptions } from './record-folder.ts';

/** Without the limit for texts in messages: a part has the histories of all stopped nodes. */
const XML: Shape<string> = { check: value => (typeof value === 'string' ? undefined : ' is not a text') };
const SAVED_PART = record({ xml: XML }, { isOpen: true });

export class StatusStore {
  readonly #options: RecordFolderOptions;
  readonly #folder: RecordFolder<TypeOf<typeof SAVED_PART>>;

  constructor(options: RecordFolderOptions) {
    this.#options = options;
    this.#folder = new RecordFolder({ ...options, format: 'saved status', shape: SAVED_PART });
  }

  /** Without a part, the node gets the status of its peers, and probes its resources. */
  read(): readonly XmlElement[] {
    const { path, reportUnreadable } = this.#options;
    return this.#folder.list().flatMap(name => {
      const part = this.#folder.read(name);
      if (part === undefined) return [];
      const parsed = parseXml(part.xml);
      if (!parsed.ok) reportUnreadable(`cannot read ${path}/${name}: ${parsed.message}`);
      return parsed.ok ? [parsed.root] : [];
    });
  }

  save(name: string, content: XmlElement | undefined): void {
    this.#folder.save(encodeURIComponent(name), content && { xml: formatXml(content) });
  }

  clear(): void {
    for (const name of this.#folder.list()) this.#folder.save(name, undefined);
  }
}
