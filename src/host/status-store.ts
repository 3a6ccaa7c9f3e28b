/** Saves parts of the CIB's status for the next `pacemakerd`, in files that are deleted when the host restarts. */
import { record, type Shape, type TypeOf } from '../core/base/shape.ts';
import { encodeVersioned } from '../core/messages/versioned.ts';
import { isEqualTree } from '../core/xml/edit.ts';
import { element, withChildren, type XmlElement } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { parseXml } from '../core/xml/parse.ts';
import { RecordFolder, type RecordFolderOptions, type RecordText } from './record-folder.ts';

/** Without the limit for texts in messages: a part has the histories of all stopped nodes. */
const XML: Shape<string> = { check: value => (typeof value === 'string' ? undefined : ' is not a text') };
const SAVED_PART = record({ xml: XML }, { isOpen: true });

const FORMAT = 'saved status';
/** Characters. A smaller part takes less time to encode than to write. */
const LARGE_PART = 16 * 1024;
const GAP = element('gap');

const encodePart = (content: XmlElement): string => encodeVersioned(FORMAT, { xml: formatXml(content) });

/** The texts before and after the children. */
function encodeFrame(content: XmlElement): readonly [string, string] {
  const [text, gap] = [encodePart(withChildren(content, [GAP])), formatXml(GAP)];
  const index = text.lastIndexOf(gap);
  return [text.slice(0, index), text.slice(index + gap.length)];
}

export class StatusStore {
  readonly #options: RecordFolderOptions;
  readonly #folder: RecordFolder<TypeOf<typeof SAVED_PART>>;
  /** The children of the last large part. */
  #body: { readonly children: readonly XmlElement[]; readonly bytes: Buffer } | undefined;

  constructor(options: RecordFolderOptions) {
    this.#options = options;
    this.#folder = new RecordFolder({ ...options, format: FORMAT, shape: SAVED_PART });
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
    this.#folder.saveText(encodeURIComponent(name), content && this.#encode(content));
  }

  clear(): void {
    for (const name of this.#folder.list()) this.#folder.save(name, undefined);
  }

  /**
   * Each change of the configuration gives the status a new rank, in its attributes. Its children rarely change, but the checks
   * of the nodes and the histories of stopped nodes have megabytes. Encoding them again would double the cost of the change.
   */
  #encode(content: XmlElement): RecordText {
    const { children } = content;
    if (this.#body === undefined || !isEqualTree(content, withChildren(content, this.#body.children))) {
      const text = encodePart(content);
      if (text.length < LARGE_PART || children.length === 0) return text;
      const [start, end] = encodeFrame(content);
      this.#body = { children, bytes: Buffer.from(text.slice(start.length, -end.length)) };
    }
    // Equal children from another node's CIB are compared only once.
    this.#body = { ...this.#body, children };
    const [start, end] = encodeFrame(content);
    return [Buffer.from(start), this.#body.bytes, Buffer.from(end)];
  }
}
