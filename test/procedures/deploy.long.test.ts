/**
 * Each fault at each step of a deployment, among them a kill of the command and the crash of each host. Afterwards the hosts fail in turn, and the
 * command is repeated with the next release. Without `FULL_SWEEP=1`, a share of these runs.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DeploySite, type ServiceKind } from '../support/hosts/deploy-site.ts';
import type { CommandResult, Inspection } from '../support/hosts/procedure-judge.ts';
import { Injector, type SweptHosts, sweepProcedure } from '../support/hosts/procedure-sweep.ts';
import { isInShare } from './share.ts';

const LINE = 'service deploy shop "install shipped" --watch 3s --timeout 60s';
/** Enough for a fencing, a boot and a failover, and longer than the life of a mark. */
const REST_MS = 60_000;
const SPACING = 100;

/** Each write and each command of a deployment with data meets a kill together with the crash of each host. */
const isAlwaysTried = (trial: string): boolean =>
  /^data 2 a kill and a crash of . at \d+ (?:cib patch|command)/.test(trial);

/** The second copy repeats the steps of the first, and the other kinds have the faults of reads and the hang-up. */
function isWorthTrying(kind: ServiceKind, count: number, trial: string): boolean {
  if (kind !== 'copies') return true;
  const [, fault, position, step] = /^(.*) at (\d+) (.*)$/.exec(trial) ?? [];
  const isOfFirstCopy = Number(position) <= (count === 2 ? 9 : 16);
  const isRead = /query|read-/.test(step);
  return (
    isOfFirstCopy &&
    !isRead &&
    /^(?:failure|lost reply|interruption|kill|a kill and a crash of a|a crash of b)$/.test(fault)
  );
}

const listMisses = (site: DeploySite): readonly string[] => [
  ...[...site.installed].flatMap(([node, release]) =>
    release === site.shipped ? [] : `${node} has the old release`,
  ),
  ...(site.running.get(site.holder ?? '') === site.shipped ? [] : ['the clients lack the new release']),
  ...(site.running.values().every(release => release === site.shipped) ? [] : ['a copy has the old release']),
  ...(site.readConfiguration().includes('cli-deploy') ? ['its objects stay'] : []),
];

/** Two copies are declared. Only a restart without a spare host may cost one. */
const judgeCopies = ({ fewestCopies, names }: DeploySite): readonly string[] =>
  fewestCopies < names.length - 1 ? [`only ${fewestCopies} copies have run`] : [];

async function inspect(
  site: DeploySite,
  kind: ServiceKind,
  result: CommandResult | undefined,
): Promise<Inspection> {
  const { cluster } = site;
  const hasCrashed =
    site.injector.injected?.includes('crash') || site.names.some(name => cluster.node(name).boots > 0);
  cluster.run(REST_MS);
  const misses = listMisses(site);
  const isUnfinished = site.readConfiguration().includes('cli-deploy');
  const isConcealed = isUnfinished && site.listShown().length === 0;
  const broken = [
    ...(site.holder === undefined ? ['shop stays down, although all hosts are back'] : []),
    ...(!hasCrashed && cluster.runs.some(({ service }) => !service.startsWith('shop'))
      ? ['another service was touched']
      : []),
    ...(kind === 'copies' && !hasCrashed ? judgeCopies(site) : []),
  ];

  // Two failovers can lead from an old release to a new one, and back.
  for (let round = 0; kind === 'data' && isUnfinished && round < 2; round += 1) {
    cluster.node(site.holder ?? 'b').reset(30_000);
    cluster.run(REST_MS);
  }

  site.injector = new Injector();
  if (misses.length > 0) {
    site.shipped = '3';
    const { errors } = await site.crm(LINE, 'b');
    broken.push(...listMisses(site).map(miss => `after the repetition, ${miss}: ${errors}`));
  }
  if (kind === 'copies' && site.running.size !== 2)
    broken.push(`at the end, ${site.running.size} copies run`);

  return {
    unsafeActions: site.unsafeActions,
    leftovers: isUnfinished ? ['--abort'] : [],
    misses: result?.status === 0 ? misses : [],
    concealments: isConcealed ? ['at the end, the health has no procedure'] : [],
    brokenPromises: broken,
    ...{ downServices: [], withheldServices: [], fencings: [], changedChoices: [], fingerprint: '' },
  };
}

function createHosts(kind: ServiceKind, count: number, injector: Injector): SweptHosts {
  const site = new DeploySite(kind, count);
  site.injector = injector;

  const crash = (name: string, { killsCommand = false }) => {
    site.cluster.node(name).reset(30_000);
    if (killsCommand) injector.injected = 'kill';
  };
  // The command runs on a, so it ends with that host.
  const events = site.names.flatMap(name => [
    [`a kill and a crash of ${name}`, () => crash(name, { killsCommand: true })],
    ...(name === 'a' ? [] : [[`a crash of ${name}`, () => crash(name, {})]]),
  ]);
  return {
    run: () => site.crm(LINE),
    inspect: result => inspect(site, kind, result),
    events: Object.fromEntries(events),
  };
}

for (const [kind, count] of [
  ['stateless', 2],
  ['copies', 2],
  ['copies', 3],
  ['single', 2],
  ['data', 2],
  ['data', 3],
] as const)
  test(`the deployment of a ${kind} service on ${count} hosts`, async context => {
    // The real clock would renew a mark at moments that depend on the load of the host.
    context.mock.timers.enable({ apis: ['setInterval'] });
    const { result, trials, violations } = await sweepProcedure(
      injector => createHosts(kind, count, injector),
      name =>
        isAlwaysTried(`${kind} ${count} ${name}`) ||
        (isWorthTrying(kind, count, name) && isInShare(`${kind} ${count} ${name}`, SPACING)),
    );

    context.diagnostic(`${trials} runs`);
    assert.deepEqual(violations, []);
    assert.equal(result.status, 0, result.errors);
  });
