/** Each fault at each step of `crm script run redis` on a running service. Without `FULL_SWEEP=1`, a share of these runs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { formatText } from '../../src/planning/change.ts';
import { NAMES } from '../support/hosts/paper-hosts.ts';
import { Injector, sweepProcedure } from '../support/hosts/procedure-sweep.ts';
import { RunningRedis } from '../support/hosts/running-redis.ts';
import { isInShare } from './share.ts';

const SPACING = 10;
const NEW_HOST = { isOfUnit: true, isEnabled: true, keepsLog: false, secret: undefined, mark: undefined };

const SCENARIOS = {
  'the change-over': { command: 'script run redis', hasStockAgent: true },
  'an empty host that has joined': { command: 'script run redis', servers: { c: { ...NEW_HOST, keys: [] } } },
  'a template that has taken the user and appendonly away': {
    command: 'script run redis',
    servers: Object.fromEntries(NAMES.map(name => [name, { secret: undefined, keepsLog: false }])),
  },
  'a host with keys of its own': {
    command: 'script run redis replace=b,c',
    servers: { c: { ...NEW_HOST, keys: ['own'] } },
  },
};

function listMisses(hosts) {
  const misses = NAMES.filter(name => {
    const { isRunning, isOfUnit, isEnabled, keepsLog, keys, secret } = hosts.servers[name];
    return (
      !isRunning ||
      isOfUnit ||
      isEnabled ||
      !keepsLog ||
      keys.join() !== 'shared' ||
      secret !== hosts.servers.a.secret
    );
  }).map(name => `${name} is no copy under the cluster`);
  return [
    ...misses,
    ...(hosts.hasNewAgent ? [] : ['the old agent stays']),
    ...(formatText(hosts.cib).match(/cli-[\w-]+/g) ?? []),
  ];
}

function createTrial({ command, ...setting }, injector) {
  const hosts = new RunningRedis(setting, injector);
  const ownKeys = setting.servers?.c.keys ?? [];
  const unsafeActions = [];
  hosts.beforeChange = change => {
    const isActive = hosts.status.nodeByName
      .get('c')
      .activeResources.some(({ id }) => id.startsWith('redis-server'));
    if (/: (?:stop|follow|replace)$/.test(change) && (isActive || !change.startsWith('c')))
      unsafeActions.push(change);
  };

  const inspect = async () => {
    hosts.settle();
    const left = { misses: listMisses(hosts), fingerprint: formatText(hosts.cib) };
    const { status, errors } = await hosts.crm(command, { injector: new Injector() });
    hosts.settle();

    const lost = ownKeys
      .filter(key => !hosts.servers.c.keptKeys.includes(key))
      .map(key => `"${key}" is lost`);
    const afterRepetition = [...(status === 0 ? [] : [errors]), ...listMisses(hosts)];
    return {
      ...left,
      unsafeActions,
      brokenPromises: [
        ...hosts.harms,
        ...lost,
        ...afterRepetition.map(problem => `after the repetition: ${problem}`),
      ],
      concealments: [],
      downServices: [],
      leftovers: [],
      withheldServices: [],
      fencings: [],
      changedChoices: [],
    };
  };
  return { run: () => hosts.crm(command), inspect, events: {}, isRepeatable: true };
}

for (const [title, scenario] of Object.entries(SCENARIOS))
  test(`Redis: ${title}`, async context => {
    // The runner needs the event loop for its output and its signals.
    await setImmediate();
    context.mock.timers.enable({ apis: ['setInterval'] });
    const { result, trials, violations } = await sweepProcedure(
      injector => createTrial(scenario, injector),
      name => name.startsWith('kill at') || isInShare(title + name, SPACING),
    );
    context.diagnostic(`${trials} runs`);
    assert.deepEqual(violations, []);
    assert.equal(result?.status, 0, result?.errors);
  });
