/** The options in the form of a resource, in the order of their use for it. */
import type { AgentParameter } from '../../../core/api/inventory.ts';
import { isServiceAddress } from '../../../core/model/known-agents.ts';
import type { OptionSubject } from '../../../core/model/options/definition.ts';
import { findOption } from '../../../core/model/options/registry.ts';
import type { ObjectSummary } from '../../../planning/details.ts';
import { listOptions } from './completion.ts';

type Resource = Pick<ObjectSummary, 'kind' | 'agent' | 'meta'>;

interface ResourceOptions {
  /** The options for just this kind of resource. The form shows them also without a value. */
  readonly own: readonly AgentParameter[];
  /** The options for all resources, and after them the options for other kinds. */
  readonly others: readonly AgentParameter[];
}

function findSubject({ kind, agent, meta }: Resource): OptionSubject | undefined {
  if (kind === 'clone' || kind === 'ms') return 'clone';
  if (kind === 'bundle') return 'bundle';
  if (kind !== 'primitive') return undefined;
  if (meta['remote-node'] !== undefined) return 'guest';

  const [standard = '', provider = '', type = provider] = agent.split(':');
  if (standard === 'stonith') return undefined;
  return isServiceAddress({ standard, provider, type }) ? 'address' : 'program';
}

export function listResourceOptions(resource: Resource): ResourceOptions {
  const subject = findSubject(resource);
  const {
    own = [],
    general = [],
    foreign = [],
  } = Object.groupBy(listOptions('resource', Object.keys(resource.meta)), ({ name }) => {
    const appliesTo = findOption('resource', name)?.appliesTo;
    if (appliesTo === undefined) return 'general';
    return appliesTo === subject ? 'own' : 'foreign';
  });
  return { own, others: [...general, ...foreign] };
}
