/** Each fault at each step of a restore of PostgreSQL to a point in time. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findDatabaseProblems } from '../../src/core/health/database-problems.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { replaceLocations } from '../../src/planning/procedures/holds.ts';
import { inject, load } from '../support/clusters/paper-cluster.ts';
import { BEGIN, beginRestore, DatabaseHosts, FINISH, NOW } from '../support/hosts/database-hosts.ts';
import { Injector, type SweptHosts, sweepProcedure } from '../support/hosts/procedure-sweep.ts';

const BAN = 'cli-restore-postgresql-on-a';

function createTrial(hosts: DatabaseHosts, command: string, injector: Injector): SweptHosts {
  const { a, b, c } = hosts.copies;
  const unsafeActions: string[] = [];
  const hasBan = (): boolean => formatXml(hosts.cib).includes(BAN);
  hosts.beforeChange = change => {
    const isTooEarly =
      /give up|record/.test(change) && (a.needsRecovery || a.role !== 'stopped' || !hasBan());
    const meetsOldData = change === 'a: accept' && b.hasData;
    if (isTooEarly || meetsOldData || /delete data|a: give up data/.test(change)) unsafeActions.push(change);
  };
  const isReached = (): boolean =>
    command === BEGIN
      ? hasBan() && [a, b, c].every(({ role }) => role === 'stopped')
      : a.role === 'primary' && b.position.lsn === 50;
  const events = {
    'deleted ban': () => {
      hosts.cib = replaceLocations(hosts.cib, id => id === BAN);
    },
    maintenance: () => {
      hosts.cib = load(hosts.cib, 'property maintenance-mode=true');
    },
    'lost host': () => {
      hosts.cib = inject(hosts.cib, { nodesFailed: ['c'] }, NOW);
    },
  };
  const inspect = async () => {
    const isShown = findDatabaseProblems(hosts.status).some(({ text }) => text.includes('restore of a'));
    const left = {
      leftovers: hasBan() && (command === BEGIN || hosts.changes.length > 0) ? [BAN] : [],
      misses: isReached() ? [] : ['the copies are not as the command says'],
      concealments: isShown === hasBan() ? [] : ['the health is wrong'],
      fingerprint: hosts.changes.join(),
    };
    // After each fault, the same command reaches the goal.
    if (injector.injected === 'maintenance') hosts.cib = load(hosts.cib, 'property maintenance-mode=false');
    hosts.settle();
    const { errors } = await hosts.crm(command, { injector: new Injector() });
    const brokenPromises = isReached() ? [] : [`the repetition fails: ${errors}`];
    return {
      ...left,
      unsafeActions,
      brokenPromises,
      downServices: [],
      withheldServices: [],
      fencings: [],
      changedChoices: [],
    };
  };
  return { run: () => hosts.crm(command), inspect, events, isRepeatable: true };
}

for (const command of [BEGIN, FINISH])
  test(`each fault at each step of "${command}"`, async context => {
    const { result, trials, violations } = await sweepProcedure(async injector => {
      const hosts =
        command === BEGIN ? new DatabaseHosts({ injector }) : await beginRestore(undefined, injector);
      return createTrial(hosts, command, injector);
    });
    context.diagnostic(`${trials} trials`);
    assert.equal(result?.status, 0, result?.errors);
    assert.deepEqual(violations, []);
  });
