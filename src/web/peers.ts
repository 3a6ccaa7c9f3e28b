/**
 * The servers of the other nodes. Each publishes its address and the ended sessions in a private node attribute. The value is
 * signed, because the page takes its session to these addresses.
 */
import { attribute } from '../core/xml/element.ts';
import type { Cluster } from './cluster.ts';
import { type EndedSession, type Sessions, Signer } from './sessions.ts';

const ATTRIBUTE = { kind: 'attribute', name: 'pacemaker-web' } as const;
const MAX_ENDED_SESSIONS = 100;

export class Peers {
  /** The origin of this server; empty until it listens. */
  origin = '';
  readonly #cluster: Cluster;
  readonly #sessions: Sessions;
  readonly #signer: Signer<{ readonly origin: string; readonly ended: readonly EndedSession[] }>;
  #origins: readonly string[] = [];

  constructor(cluster: Cluster, sessions: Sessions, secret: Buffer) {
    this.#cluster = cluster;
    this.#sessions = sessions;
    this.#signer = new Signer(secret, 'peer');
  }

  get origins(): readonly string[] {
    return this.#origins;
  }

  async exchange(): Promise<void> {
    if (this.#cluster.cib === undefined) return;
    const reply = await this.#cluster.query({ ...ATTRIBUTE, operation: 'query', node: 'all' });
    const values = (reply?.children ?? []).map(element => attribute(element, 'value') ?? '');
    const peers = (await Promise.all(values.map(value => this.#signer.read(value)))).flatMap(
      peer => peer ?? [],
    );
    for (const session of peers.flatMap(({ ended }) => ended)) this.#sessions.end(session);
    this.#origins = [...new Set(peers.map(({ origin }) => origin))].filter(origin => origin !== this.origin);
    const value = await this.#signer.sign({
      origin: this.origin,
      ended: this.#sessions.ended.slice(-MAX_ENDED_SESSIONS),
    });
    if (!values.includes(value))
      await this.#cluster.query({ ...ATTRIBUTE, operation: 'update', value, private: true });
  }
}
