/**
 * Each fault at each step of a rebalancing. Afterwards the command is repeated with another input: first for one named service, and
 * then for all. Without `FULL_SWEEP=1`, a share of these runs.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DeploySite } from '../support/hosts/deploy-site.ts';
import type { CommandResult, Inspection } from '../support/hosts/procedure-judge.ts';
import { Injector, type SweptHosts, sweepProcedure } from '../support/hosts/procedure-sweep.ts';
import { createUnevenSite } from '../support/hosts/uneven-site.ts';
import { isInShare } from './share.ts';

const LINE = 'cluster rebalance --watch 2s --timeout 60s';
/** Enough for a fencing, a boot and a failover, and longer than the life of a mark. */
const REST_MS = 60_000;
const SPACING = 25;

const hasHolds = (site: DeploySite): boolean => site.readConfiguration().includes('cli-');

/** The primary and `web` prefer b, so the other services belong elsewhere. */
const listMisses = (site: DeploySite): readonly string[] => [
  ...['mail', 'shop-unit'].flatMap(id =>
    site.cluster.locate(id).includes('b') ? `${id} is still on b` : [],
  ),
  ...(hasHolds(site) ? ['its objects stay'] : []),
];

async function inspect(site: DeploySite, result: CommandResult | undefined): Promise<Inspection> {
  const { cluster } = site;
  const hasFault = site.injector.injected !== undefined;
  cluster.run(REST_MS);
  const hasCrashed = site.injector.injected?.includes('crash') || cluster.fenced.length > 0;

  // A crash after the last look of the command can undo its work.
  const misses = hasCrashed && !hasHolds(site) ? [] : listMisses(site);
  const leftovers = hasHolds(site) ? ['constraints'] : [];
  const isConcealed = hasHolds(site) && !site.listShown().includes('"crm cluster rebalance" is unfinished');
  const others = cluster.runs.filter(({ service }) => ['web', 'store'].includes(service));
  const broken = [
    ...(cluster.locate('mail').length === 1 ? [] : ['mail does not run once']),
    ...(cluster.locate('shop-unit').length === 2 ? [] : ['shop lacks its two copies']),
    ...(hasCrashed || site.fewestCopies > 0 ? [] : ['both copies have stopped']),
    ...(hasCrashed || others.length === 0 ? [] : ['another service was touched']),
  ];

  site.injector = new Injector();
  if (hasFault && result?.status !== 0) broken.push(...(await repeat(site)));

  return {
    unsafeActions: site.unsafeActions,
    leftovers,
    misses: result?.status === 0 ? misses : [],
    concealments: isConcealed ? ['at the end, the health has no procedure'] : [],
    brokenPromises: broken,
    fingerprint: [site.readConfiguration(), ...site.listActions(), ...cluster.locate('mail')].join(),
    ...{ downServices: [], withheldServices: [], fencings: [], changedChoices: [] },
  };
}

async function repeat(site: DeploySite): Promise<readonly string[]> {
  const actions = site.listActions().length;
  const named = await site.crm(`${LINE} mail`, 'b');
  const isClean = named.status === 0 && !hasHolds(site) && site.listShown().length === 0;
  const hasMovedCopy = site.listActions().length > actions;

  const { output, errors } = await site.crm(LINE, 'b');
  return [
    ...(isClean ? [] : [`the repetition for mail leaves traces: ${named.errors}`]),
    ...(hasMovedCopy ? ['the repetition for mail has moved shop'] : []),
    ...(output.includes('are balanced')
      ? []
      : [`the repetition leaves the hosts uneven: ${output}${errors}`]),
  ];
}

function createHosts(injector: Injector): SweptHosts {
  const site = createUnevenSite();
  site.injector = injector;

  // The command runs on a, which is also the target of both moves.
  const events = {
    'a kill and a crash of a': () => {
      site.cluster.node('a').reset(30_000);
      injector.injected = 'kill';
    },
    'a crash of c': () => site.cluster.node('c').reset(30_000),
  };
  return { run: () => site.crm(LINE), inspect: result => inspect(site, result), events, isRepeatable: true };
}

test('the rebalancing of a copy and a single service', async context => {
  // The real clock would renew a mark at moments that depend on the load of the host.
  context.mock.timers.enable({ apis: ['setInterval'] });
  const { result, trials, violations } = await sweepProcedure(createHosts, name => isInShare(name, SPACING));

  context.diagnostic(`${trials} runs`);
  assert.deepEqual(violations, []);
  assert.equal(result.status, 0, result.errors);
});
