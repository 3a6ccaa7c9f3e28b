import { Random } from '../../core/base/random.ts';
import { AGENTS_WITH_DATA, AGENTS_WITHOUT_DATA } from '../checkers/coverage.ts';
import { type PrimitiveSpec, primitivesOf, type ResourceSpec, type Settings } from '../settings.ts';
import { listNamedNodes } from '../world/remote/configuration.ts';
import { GUEST, GUEST_BUNDLE, residentOf } from '../world/remote/settings.ts';
import type { CheckSettings, SelfHealSettings } from './configuration.ts';

/** Most seeds have an `on-fail` or a `failure-timeout` that rules out a retry. Two of three lose these options here. */
export function addSelfHeal(settings: Settings): Settings {
  const random = new Random(settings.seed ^ 0x4ea1);
  const base = random.chance(1 / 3) ? settings : withoutFinalFailures(settings);
  const selfHeal = { ...drawCoverage(settings, random), checks: drawChecks(settings, random) };
  return { ...base, selfHeal, drill: undefined };
}

function drawChecks(
  { resources, remotes, features }: Settings,
  random: Random,
): Readonly<Record<string, CheckSettings>> {
  const ids = [
    ...resources.flatMap(primitivesOf).map(({ id }) => id),
    ...listNamedNodes(remotes).map(residentOf),
  ];

  // The daemon of a remote node gets only the URL, which does not say which instance of a unique clone is meant.
  const clones = remotes && features.isCloneUnique ? resources.filter(({ kind }) => kind === 'clone') : [];
  const ambiguousIds = clones.flatMap(primitivesOf).map(({ id }) => id);
  const restarts = ids
    .filter(id => random.chance(0.5) && !ambiguousIds.includes(id))
    .map(id => [id, random.pick([undefined, 5000, 20_000, 60_000])] as const);
  return Object.fromEntries(
    restarts.map(([id, restartAfterMs]) => [
      id,
      { restartAfterMs, timeoutMs: random.pick([1000, 5000, 10_000]), hasAttribute: random.chance(0.5) },
    ]),
  );
}

/** Resources of three kinds: covered by the default, covered by a setting of their own or of their parent, and not covered. */
function drawCoverage({ resources, remotes }: Settings, random: Random): SelfHealSettings {
  const listIds = (specs: readonly ResourceSpec[]): readonly string[] =>
    specs.flatMap(primitivesOf).map(({ id }) => id);
  const simple = [
    ...listIds(resources.filter(({ kind }) => kind !== 'promotable')),
    ...listNamedNodes(remotes).map(residentOf),
  ];
  const agents = Object.fromEntries(
    simple.map(id => [id, random.pick([...AGENTS_WITHOUT_DATA, ...AGENTS_WITH_DATA])]),
  );
  const all = new Set([
    ...simple,
    ...listIds(resources),
    ...resources.map(({ id }) => id),
    GUEST.launcher,
    GUEST_BUNDLE.id,
  ]);
  return { agents, ownSettings: [...all].filter(id => random.chance(id in agents ? 0.35 : 0.5)) };
}

export const withoutFinalFailures = (settings: Settings): Settings => ({
  ...settings,
  features: { ...settings.features, failureTimeout: 0, onFail: 'default' },
  resources: settings.resources.map(removeOnFail),
});

function removeOnFail(spec: ResourceSpec): ResourceSpec {
  const change = (primitive: PrimitiveSpec): PrimitiveSpec => ({ ...primitive, onFail: 'restart' });
  if (spec.kind === 'bundle') return spec;
  if (spec.kind === 'group') return { ...spec, members: spec.members.map(change) };
  return spec.kind === 'primitive' ? change(spec) : { ...spec, child: change(spec.child) };
}
