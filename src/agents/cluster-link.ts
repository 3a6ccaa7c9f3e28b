/** The requests to the cluster that all agents of replicated stores make: for their record, and for the attributes of their copies. */
import type { Connection } from '../client/connection.ts';
import type { CibCall } from '../core/cib/call.ts';
import type { ClientRequest } from '../core/messages/client.ts';
import { parseBoolean } from '../core/model/boolean.ts';
import { attribute, type XmlElement } from '../core/xml/element.ts';

export interface LinkOptions {
  readonly request: Connection['request'];
  /** The id of the primitive. */
  readonly resource: string;
  readonly node: string;
  /** `crm ra test` gives the agent a CIB file, which has no attributes. */
  readonly isFile: boolean;
}

/** The agent's attributes. The report is JSON, and private: it is not in the CIB, and causes no transition. */
type AttributeNames = Readonly<Record<string, string>> & { readonly report: string };

interface Surroundings<Report> {
  /** The section `crm_config`. */
  readonly properties: XmlElement;
  /** The last report of the local node. */
  readonly last: Report | undefined;
  readonly peers: readonly Report[];
  /** The other cluster nodes, which have no report. */
  readonly absent: readonly string[];
}

export class ClusterSilence extends Error {}

export class ClusterLink {
  readonly #options: LinkOptions;
  readonly #names: AttributeNames;
  /** The attributes of the local node, as last read. */
  #published: Map<string, string | undefined> | undefined;

  constructor(options: LinkOptions, names: AttributeNames) {
    this.#options = options;
    this.#names = names;
  }

  async query(request: ClientRequest): Promise<XmlElement | undefined> {
    const reply = await this.#options.request(request);
    if (reply.ok) return reply.output;
    if (reply.refusal === 'no-such-object' || (this.#options.isFile && request.kind !== 'cib'))
      return undefined;
    throw new ClusterSilence(`the cluster does not answer: ${reply.message}`);
  }

  /** Returns the elements without their children. */
  async select(xpath: string): Promise<readonly XmlElement[]> {
    const output = await this.query({ kind: 'cib', operation: 'query', xpath, noChildren: true });
    if (output === undefined) return [];
    return output.name === 'xpath-query' ? output.children : [output];
  }

  async read<Report extends { readonly node: string }>(): Promise<Surroundings<Report>> {
    const { node } = this.#options;
    const properties = await this.query({ kind: 'cib', operation: 'query', section: 'crm_config' });
    if (properties === undefined) throw new Error('the CIB has no section crm_config');

    const pattern = `^(${Object.values(this.#names).join('|').replaceAll('.', '\\.')})$`;
    const values = await this.query({ kind: 'attribute', operation: 'query', pattern, node: 'all' });
    const peers: Report[] = [];
    this.#published = new Map();
    for (const entry of values?.children ?? []) {
      const name = attribute(entry, 'name') ?? '';
      const value = attribute(entry, 'value');
      if (attribute(entry, 'host') === node) this.#published.set(name, value);
      else if (name === this.#names.report && value) peers.push(JSON.parse(value));
    }

    const absent = (await this.select('/cib/configuration/nodes/node'))
      .flatMap(entry => (attribute(entry, 'type') === 'remote' ? [] : (attribute(entry, 'uname') ?? [])))
      .filter(name => name !== node && !peers.some(peer => peer.node === name));
    const last = JSON.parse(this.#published.get(this.#names.report) ?? 'null') ?? undefined;
    return { properties, last, peers, absent };
  }

  /** The monitors of an unmanaged resource continue, and must not start, stop or repair it. */
  async isManaged(): Promise<boolean> {
    const primitive = `primitive[@id="${this.#options.resource}"]`;
    for (const owner of [`resources/clone/${primitive}`, `resources/clone[${primitive}]`, 'rsc_defaults']) {
      const [pair] = await this.select(
        `/cib/configuration/${owner}/meta_attributes/nvpair[@name="is-managed"]`,
      );
      if (pair !== undefined) return parseBoolean(attribute(pair, 'value') ?? '') !== false;
    }
    return true;
  }

  /** Throws unless the cluster has confirmed the write. It may then still arrive. */
  async writeRecord(call: CibCall): Promise<void> {
    // A provisional write would only leave a note about a dropped change.
    const controller = await this.query({ kind: 'controller', operation: 'quorum' });
    if (controller !== undefined && attribute(controller, 'quorate') !== 'true')
      throw new Error('the record cannot change without quorum');

    const reply = await this.#options.request({ kind: 'cib', ...call });
    const problem = reply.ok ? reply.provisional : reply.message;
    if (problem !== undefined) throw new Error(`the change of the record is not confirmed: ${problem}`);
  }

  /** Sends the value of a local attribute if it has changed. `undefined` deletes it. */
  async publish(name: string, value: string | undefined): Promise<void> {
    if (this.#published !== undefined && this.#published.get(name) === value) return;

    const change =
      value === undefined ? { operation: 'delete' as const } : { operation: 'update' as const, value };
    await this.query({ kind: 'attribute', name, private: name === this.#names.report, ...change });
    this.#published?.set(name, value);
  }
}
