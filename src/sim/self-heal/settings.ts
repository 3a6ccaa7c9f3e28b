import { Random } from '../../core/base/random.ts';
import type { PrimitiveSpec, ResourceSpec, Settings } from '../settings.ts';

/** Most seeds have an `on-fail` or a `failure-timeout` that rules out a retry. Two of three lose these options here. */
export function addSelfHeal(settings: Settings): Settings {
  const healing: Settings = { ...settings, selfHeal: true, drill: undefined };
  if (new Random(settings.seed ^ 0x4ea1).chance(1 / 3)) return healing;
  return {
    ...healing,
    features: { ...settings.features, failureTimeout: 0, onFail: 'default' },
    resources: settings.resources.map(removeOnFail),
  };
}

function removeOnFail(spec: ResourceSpec): ResourceSpec {
  const change = (primitive: PrimitiveSpec): PrimitiveSpec => ({ ...primitive, onFail: 'restart' });
  if (spec.kind === 'bundle') return spec;
  if (spec.kind === 'group') return { ...spec, members: spec.members.map(change) };
  return spec.kind === 'primitive' ? change(spec) : { ...spec, child: change(spec.child) };
}
