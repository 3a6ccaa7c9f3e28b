/** The agent's requests to the cluster. */
import { ClusterLink, type LinkOptions } from '../agents/cluster-link.ts';
import { nameAttributes } from '../core/postgresql/attributes.ts';
import { type ClusterSettings, readClusterSettings } from '../core/postgresql/cluster-settings.ts';
import type { Report, View } from '../core/replication/decision.ts';
import { createRecordWrite, type DatabaseRecord, readRecord } from '../core/replication/record.ts';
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
  readonly untriedSettings?: string | undefined;
  readonly connections?: string | undefined;
}

export class Cluster {
  readonly #options: LinkOptions;
  readonly #link: ClusterLink;

  constructor(options: LinkOptions) {
    this.#options = options;
    this.#link = new ClusterLink(options, nameAttributes(options.resource));
  }

  /** The id of the primitive. */
  get resource(): string {
    return this.#options.resource;
  }

  get isFile(): boolean {
    return this.#options.isFile;
  }

  async read(): Promise<Reading> {
    const surroundings = await this.#link.read<Report>();
    return { ...surroundings, record: readRecord(surroundings.properties, this.resource) };
  }

  /** Throws unless the cluster has confirmed the write. It may then still arrive. */
  write({ properties }: Reading, record: DatabaseRecord): Promise<void> {
    return this.#link.writeRecord(createRecordWrite(properties, this.resource, record));
  }

  isManaged(): Promise<boolean> {
    return this.#link.isManaged();
  }

  /** Nothing if the configuration has no such resource. */
  async readSettings(): Promise<ClusterSettings | undefined> {
    const xpath = `/cib/configuration/resources/clone/primitive[@id="${this.#options.resource}"]`;
    const primitive = await this.#link.query({ kind: 'cib', operation: 'query', xpath });
    return primitive?.name === 'primitive' ? readClusterSettings(primitive) : undefined;
  }

  /** Whether the cluster answers a failed stop by fencing. */
  async hasFencing(): Promise<boolean> {
    const cib = await this.readCib();
    const { isFencingOn } = await import('../agents/succession.ts');
    return cib !== undefined && isFencingOn(cib);
  }

  /** Whether the present start is one of `self-heal` that no person has requested. */
  async isUnaskedAttempt(): Promise<boolean> {
    // The whole CIB can be large.
    if ((await this.#link.select('/cib/status/self_heal/retry')).length === 0) return false;
    const { findAttempt } = await import('../core/cib/healing-notes.ts');
    const { resource, node } = this.#options;
    const cib = await this.readCib();
    return findAttempt(cib, { resource, node })?.isRequested === false;
  }

  /** It differs after each change of the configuration. */
  async readEpoch(): Promise<string | undefined> {
    const [root] = await this.#link.select('/cib');
    return root && `${attribute(root, 'admin_epoch')}.${attribute(root, 'epoch')}`;
  }

  /** It can be large. */
  readCib(): Promise<XmlElement | undefined> {
    return this.#link.query({ kind: 'cib', operation: 'query' });
  }

  /** Whether the scheduler would promote the standby in the place of the local node. */
  async wouldPromote(standby: string): Promise<boolean> {
    const { resource, node } = this.#options;
    const cib = await this.readCib();
    // Few actions need the scheduler.
    const { wouldPromote } = await import('../agents/succession.ts');
    return cib !== undefined && wouldPromote(cib, { resource, primary: node, standby });
  }

  async listNodesAtOtherSites(attribute: string): Promise<readonly string[]> {
    const cib = await this.readCib();
    const { readNodesAtOtherSites } = await import('../agents/succession.ts');
    return cib === undefined ? [] : readNodesAtOtherSites(cib, { attribute, node: this.#options.node });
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
      'untriedSettings',
      'connections',
      'score',
    ] as const) {
      const value = key === 'report' ? JSON.stringify(publication.report) : publication[key];
      if (key in publication) await this.#link.publish(names[key], value);
    }
  }
}
