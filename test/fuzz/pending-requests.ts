import type { ClientRequest } from '../../src/core/messages/client.ts';
import type { NodeName } from '../../src/core/model/names.ts';
import type { SmallCluster } from '../support/clusters/small-cluster.ts';

/** Sends requests and checks that a node answers each of them once, unless the node stops before. */
export class PendingRequests {
  readonly #cluster: SmallCluster;
  readonly #requests = new Map<number, { readonly node: NodeName; readonly request: ClientRequest }>();
  #lastNumber = 0;

  constructor(cluster: SmallCluster) {
    this.#cluster = cluster;
  }

  send(node: NodeName, request: ClientRequest): void {
    this.#lastNumber += 1;
    this.#requests.set(this.#lastNumber, { node, request });
    this.#cluster.request(node, request, this.#lastNumber);
  }

  /** A cluster in which no node runs would answer nothing, and hide later faults. */
  restartStoppedNodes(): void {
    for (const { name, supervisor } of this.#cluster.nodes) {
      if (supervisor !== undefined) continue;
      this.#dropRequests(name);
      this.#cluster.startNode(name);
    }
  }

  findProblems(): readonly string[] {
    const { nodes, answeredRequests } = this.#cluster;
    for (const { name, supervisor } of nodes) if (supervisor === undefined) this.#dropRequests(name);
    const answered = new Set(answeredRequests);
    const problems = [...this.#requests]
      .filter(([number]) => !answered.has(number))
      .map(([, { node, request }]) => `no reply of ${node} to ${JSON.stringify(request).slice(0, 1000)}`);
    if (answered.size < answeredRequests.length)
      problems.push(`${answeredRequests.length - answered.size} requests got a second reply`);
    return problems;
  }

  #dropRequests(node: NodeName): void {
    for (const [number, request] of this.#requests) if (request.node === node) this.#requests.delete(number);
  }
}
