/** Runs one cell of the table, and returns all that is wrong with it. */

import assert from 'node:assert/strict';
import { type Column, type Door, readEffect } from './columns.ts';
import type { Answer, Doors } from './doors.ts';
import { type Complaint, EFFECTS, expect, expectNone, listSurvivedFaults } from './effects.ts';
import { NODE_NAMES } from './rows.ts';
import type { Site } from './site.ts';

export interface Trial {
  readonly site: Site;
  readonly doors: Doors;
  /** The faults that the service survives with its first configuration. */
  readonly survived: readonly string[];
}

const WITHOUT_PLAN = /^resource (?:restart|cleanup|refresh|retry)|^apply/;
const NEIGHBOUR = ['other-ip', 'other-unit', 'other-carrier-watch'];

/** A refusal is a complaint, too: `accepted.ts` lists those that are right. */
export async function judgeCell(trial: Trial, column: Column, door: Door): Promise<readonly string[]> {
  const { site, doors } = trial;
  const { call } = column;
  await prepare(trial, column);

  const hasPlan = (door === 'crm' || door === 'api') && !WITHOUT_PLAN.test(call.crm);
  const plan = hasPlan ? await doors.plan(call, door) : undefined;
  const before = site.readCib();
  site.cluster.runs.length = 0;

  const { ok, text } = await doors.run(call, door);
  const isRefused = !ok && site.listActions().length === 0 && site.listDifferences(before).length === 0;
  if (isRefused) {
    const isUnforeseen = plan?.ok && !plan.text.includes('"isRefused":true');
    return [`refused: ${text}`, ...(isUnforeseen ? ['the plan accepts what is then refused'] : [])];
  }

  const effect = column.effect ?? (await readEffect(call));
  const complaints = [
    expect(ok, `fails half-way: ${text}`) ?? EFFECTS[effect](site),
    judgeAddress(site),
    column.keepsFailures ? undefined : judgeWarning(await doors.readWarning(), column),
    plan?.ok ? judgePlan(site, plan) : undefined,
    column.keepsFailures || /maintenance|unmanage/.test(column.name) ? undefined : judgeProtection(trial),
    ...(await judgeInverse(trial, column, door)),
    /^node (?:standby|drain)/.test(call.crm)
      ? undefined
      : expectNone(site.listActions(NEIGHBOUR), 'the neighbour'),
  ];
  return complaints.filter(complaint => complaint !== undefined);
}

async function prepare({ site, doors }: Trial, { before = [], broken }: Column): Promise<void> {
  site.here = site.listServing()[0] ?? assert.fail('the service does not start');
  site.there = NODE_NAMES.findLast(name => name !== site.here);

  for (const call of before) {
    const { ok, text } = await doors.run(call);
    assert.ok(ok || /several nodes|active in/.test(text), `${call.crm}: ${text}`);
  }
  if (broken === undefined) return;

  site.breakDown(site.row[broken]);
  assert.ok(await doors.readWarning(), 'the outage gives no warning');
}

function judgeAddress({ row: { address, program }, cluster }: Site): Complaint {
  if (address === undefined || program === undefined) return undefined;
  const isAlone = cluster.locate(address).some(node => !cluster.locate(program).includes(node));
  return expect(!isAlone, 'the address is up without its program');
}

const judgeWarning = (warning: string | undefined, { warns }: Column): Complaint =>
  warns ? expect(warning !== undefined, 'the monitoring is green') : warning;

function judgePlan(site: Site, { actions }: Answer): Complaint {
  // A fence device has no host in the simulation.
  const planned = actions
    .map(action => action.replace(/:\d+/, ''))
    .filter(action => !action.includes(' power '));
  return expectNone(
    [...new Set(site.listActions()).symmetricDifference(new Set(planned))],
    'plan and run differ',
  );
}

function judgeProtection({ site, survived }: Trial): Complaint {
  if (site.listServing().length === 0) return undefined;
  const lost = new Set(survived).difference(new Set(listSurvivedFaults(site)));
  return expectNone([...lost], 'no longer survives');
}

async function judgeInverse({ site, doors }: Trial, { inverse }: Column, door: Door): Promise<Complaint[]> {
  if (inverse === undefined) return [];

  const complaints: Complaint[] = [];
  for (const call of inverse) {
    const answer = await doors.run(call, door);
    // A removal is two changes: the stop, and the deletion.
    const [further] = answer.text.match(/(?<=To reverse it, too: )undo \w+/) ?? [];
    const { ok, text } = further === undefined ? answer : await doors.run({ crm: `configure ${further}` });
    complaints.push(expect(ok, `"${call.crm}" fails: ${text}`));
  }
  return [...complaints, EFFECTS.first(site) ?? (await doors.readWarning())];
}
