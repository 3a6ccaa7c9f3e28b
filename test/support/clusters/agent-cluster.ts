/** Plays the cluster for real agents: it has the CIB and the attributes, and answers their requests. */
import { performCall } from '../../../src/core/cib/perform-call.ts';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import { element, type XmlElement } from '../../../src/core/xml/element.ts';

interface AgentHost {
  readonly name: string;
  readonly attributes: Map<string, string>;
}

export class AgentCluster<Host extends AgentHost> {
  readonly hosts: Host[] = [];
  cib: XmlElement;
  areWritesProvisional = false;

  constructor(names: readonly string[]) {
    const nodes = element(
      'nodes',
      {},
      names.map(name => element('node', { id: name, uname: name })),
    );
    const sections = [element('crm_config'), nodes, element('resources'), element('constraints')];
    this.cib = element('cib', { epoch: 1, num_updates: 0, admin_epoch: 0 }, [
      element('configuration', {}, sections),
      element('status'),
    ]);
  }

  answer(host: Host, request: ClientRequest): ClientReply {
    if (request.kind === 'cib') {
      const outcome = performCall(this.cib, request, { validate: () => [] });
      if (outcome.ok) this.cib = outcome.cib;
      return this.areWritesProvisional && request.operation !== 'query'
        ? { ok: true, provisional: 'no quorum' }
        : outcome;
    }
    if (request.kind !== 'attribute') return { ok: true, output: element('controller', { quorate: true }) };
    const { operation, name = '', value = '' } = request;
    if (operation === 'update') host.attributes.set(name, value);
    if (operation === 'delete') host.attributes.delete(name);
    const values = this.hosts.flatMap(other =>
      [...other.attributes].map(([name, value]) => element('attribute', { name, value, host: other.name })),
    );
    return { ok: true, output: element('attributes', {}, values) };
  }
}
