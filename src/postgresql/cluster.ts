/** The agent's requests to the cluster. */
import type { Connection } from '../client/connection.ts';
import type { ClientReply, ClientRequest } from '../core/messages/client.ts';
import { parseBoolean } from '../core/model/boolean.ts';
import { nameAttributes } from '../core/postgresql/attributes.ts';
import { type ClusterSettings, readClusterSettings } from '../core/postgresql/cluster-settings.ts';
import type { Report, View } from '../core/postgresql/decision.ts';
import { createRecordWrite, type DatabaseRecord, readRecord } from '../core/postgresql/record.ts';
import { attribute, type XmlElement } from '../core/xml/element.ts';

/** It is read before the local server, which therefore has all WAL that the marks of its peers expect of it. */
export interface Reading extends Omit<View, 'local'> {
  readonly properties: XmlElement;
}

interface Publication {
  readonly report?: Report;
  readonly state?: string;
  readonly score?: string;
  readonly kept?: string | undefined;
  readonly archive?: string | undefined;
  readonly archiver?: string | undefined;
  readonly slots?: string | undefined;
  readonly refusedSettings?: string | undefined;
  readonly connections?: string | undefined;
}

interface ClusterOptions {
  readonly request: Connection['request'];
  readonly resource: string;
  readonly node: string;
  /** `crm ra test` gives the agent a CIB file, which has no attributes. */
  readonly isFile: boolean;
}

export class ClusterSilence extends Error {}

export class Cluster {
  readonly #options: ClusterOptions;
  /** The attributes of the local node, as last read. */
  #published: Map<string, string | undefined> | undefined;

  constructor(options: ClusterOptions) {
    this.#options = options;
  }

  /** The id of the primitive. */
  get resource(): string {
    return this.#options.resource;
  }

  get isFile(): boolean {
    return this.#options.isFile;
  }

  async #query(request: ClientRequest): Promise<XmlElement | undefined> {
    const reply = await this.#options.request(request);
    if (reply.ok) return reply.output;
    if (reply.refusal === 'no-such-object' || (this.isFile && request.kind !== 'cib')) return undefined;
    throw new ClusterSilence(`the cluster does not answer: ${reply.message}`);
  }

  async #select(xpath: string): Promise<readonly XmlElement[]> {
    const output = await this.#query({ kind: 'cib', operation: 'query', xpath, noChildren: true });
    if (output === undefined) return [];
    return output.name === 'xpath-query' ? output.children : [output];
  }

  async read(): Promise<Reading> {
    const { resource, node } = this.#options;
    const properties = await this.#query({ kind: 'cib', operation: 'query', section: 'crm_config' });
    if (properties === undefined) throw new Error('the CIB has no section crm_config');
    const names = nameAttributes(resource);
    const pattern = `^(${Object.values(names).join('|').replaceAll('.', '\\.')})$`;
    const values = await this.#query({ kind: 'attribute', operation: 'query', pattern, node: 'all' });
    const peers: Report[] = [];
    this.#published = new Map();
    for (const entry of values?.children ?? []) {
      const name = attribute(entry, 'name') ?? '';
      const value = attribute(entry, 'value');
      if (attribute(entry, 'host') === node) this.#published.set(name, value);
      else if (name === names.report && value) peers.push(JSON.parse(value));
    }
    const absent = (await this.#select('/cib/configuration/nodes/node'))
      .flatMap(entry => (attribute(entry, 'type') === 'remote' ? [] : (attribute(entry, 'uname') ?? [])))
      .filter(name => name !== node && !peers.some(peer => peer.node === name));
    return { properties, record: readRecord(properties, resource), peers, absent };
  }

  /** Throws unless the cluster has confirmed the write. It may then still arrive. */
  async write({ properties }: Reading, record: DatabaseRecord): Promise<void> {
    const { request, resource } = this.#options;
    // A provisional write would only leave a note about a dropped change.
    const controller = await this.#query({ kind: 'controller', operation: 'quorum' });
    if (controller !== undefined && attribute(controller, 'quorate') !== 'true')
      throw new Error('the record cannot change without quorum');
    const reply: ClientReply = await request({
      kind: 'cib',
      ...createRecordWrite(properties, resource, record),
    });
    const problem = reply.ok ? reply.provisional : reply.message;
    if (problem !== undefined) throw new Error(`the change of the record is not confirmed: ${problem}`);
  }

  /** The monitors of an unmanaged resource continue, and must not start, stop or repair it. */
  async isManaged(): Promise<boolean> {
    const primitive = `primitive[@id="${this.#options.resource}"]`;
    for (const owner of [`resources/clone/${primitive}`, `resources/clone[${primitive}]`, 'rsc_defaults']) {
      const [pair] = await this.#select(
        `/cib/configuration/${owner}/meta_attributes/nvpair[@name="is-managed"]`,
      );
      if (pair !== undefined) return parseBoolean(attribute(pair, 'value') ?? '') !== false;
    }
    return true;
  }

  /** Nothing if the configuration has no such resource. */
  async readSettings(): Promise<ClusterSettings | undefined> {
    const xpath = `/cib/configuration/resources/clone/primitive[@id="${this.#options.resource}"]`;
    const primitive = await this.#query({ kind: 'cib', operation: 'query', xpath });
    return primitive?.name === 'primitive' ? readClusterSettings(primitive) : undefined;
  }

  /** Whether the cluster answers a failed stop by fencing. */
  async hasFencing(): Promise<boolean> {
    const cib = await this.readCib();
    const { isFencingOn } = await import('./succession.ts');
    return cib !== undefined && isFencingOn(cib);
  }

  /** Whether the present start is one of `self-heal` that no person has requested. */
  async isUnaskedAttempt(): Promise<boolean> {
    // The whole CIB can be large.
    if ((await this.#select('/cib/status/self_heal/retry')).length === 0) return false;
    const { findAttempt } = await import('../core/cib/healing-notes.ts');
    const { resource, node } = this.#options;
    const cib = await this.readCib();
    return findAttempt(cib, { resource, node })?.isRequested === false;
  }

  /** It differs after each change of the configuration. */
  async readEpoch(): Promise<string | undefined> {
    const [root] = await this.#select('/cib');
    return root && `${attribute(root, 'admin_epoch')}.${attribute(root, 'epoch')}`;
  }

  /** It can be large. */
  readCib(): Promise<XmlElement | undefined> {
    return this.#query({ kind: 'cib', operation: 'query' });
  }

  /** Whether the scheduler would promote the standby in the place of the local node. */
  async wouldPromote(standby: string): Promise<boolean> {
    const { resource, node } = this.#options;
    const cib = await this.readCib();
    // Few actions need the scheduler.
    const { wouldPromote } = await import('./succession.ts');
    return cib !== undefined && wouldPromote(cib, { resource, primary: node, standby });
  }

  /** Sends the values that have changed. The score is last, because it can cause a promotion. */
  async publish(publication: Publication): Promise<void> {
    const names = nameAttributes(this.#options.resource);
    for (const key of [
      'report',
      'state',
      'kept',
      'archive',
      'archiver',
      'slots',
      'refusedSettings',
      'connections',
      'score',
    ] as const) {
      const name = names[key];
      const value = key === 'report' ? JSON.stringify(publication.report) : publication[key];
      if (!(key in publication) || (this.#published !== undefined && this.#published.get(name) === value))
        continue;
      const change =
        value === undefined ? { operation: 'delete' as const } : { operation: 'update' as const, value };
      await this.#query({ kind: 'attribute', name, private: key === 'report', ...change });
      this.#published?.set(name, value);
    }
  }
}
