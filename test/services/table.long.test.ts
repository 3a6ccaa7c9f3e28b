/**
 * Each recipe under each everyday command, through each door. Without `FULL_SWEEP=1`, one row of each shape runs, with the
 * commands that resolve a name, through the shell and the API.
 */

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ACCEPTED, type Cell } from './accepted.ts';
import { COLUMNS, type Column, DOORS, type Door, NAME_COLUMNS, UNDOS } from './columns.ts';
import { Doors, redirectProcess } from './doors.ts';
import { EFFECTS, listSurvivedFaults } from './effects.ts';
import { judgeCell, type Trial } from './judge.ts';
import { ROWS, type Row, SHAPE_ROWS } from './rows.ts';
import { Site } from './site.ts';

const IS_FULL = process.env.FULL_SWEEP === '1';

/** An address that is the whole service has no program beside it. */
function fitsRow({ name }: Column, { address, program, name: rowName }: Row): boolean {
  if (name === 'scale') return rowName === 'copies';
  if (name === 'stop the address') return address !== undefined && program !== undefined;
  return (
    !(name.includes('address') && address === undefined) &&
    !(name.includes('program') && program === undefined)
  );
}

/** pcs takes seconds for each call, and treats all recipes alike. So one row of each shape is enough for it. */
function listDoors(row: Row, { call }: Column): readonly Door[] {
  const doors: readonly Door[] = IS_FULL ? DOORS : ['crm', 'api'];
  return doors.filter(door => door in call && (door !== 'pcs' || SHAPE_ROWS.includes(row)));
}

function startTrial(context: TestContext, row: Row): Trial {
  const site = new Site(row);
  return { site, doors: new Doors(context, site), survived: listSurvivedFaults(site) };
}

/** A boot takes longer than a cell. So the next cell gets the same cluster, if the first configuration makes that healthy. */
async function resetTrial({ site, doors }: Trial): Promise<boolean> {
  if (site.listDifferences(site.first).length > 0) {
    site.replaceConfiguration(site.first);
    site.settle();
  }
  return EFFECTS.first(site) === undefined && (await doors.readWarning()) === undefined;
}

/** The complaints that no cause accepts, and the causes whose cell has become right. */
function listSurprises(cell: Cell, complaints: readonly string[]): readonly string[] {
  const causes = ACCEPTED.filter(({ covers }) => covers(cell));
  const unaccepted = complaints.filter(text => !causes.some(({ complaint }) => complaint.test(text)));
  const outdated = causes
    .filter(({ complaint }) => !complaints.some(text => complaint.test(text)))
    .map(({ reason }) => `no longer needs the cause "${reason}"`);
  return [...unaccepted, ...outdated].map(text => `${cell.column} [${cell.door}]: ${text}`);
}

for (const row of IS_FULL ? ROWS : SHAPE_ROWS)
  test(row.name, async context => {
    let trial: Trial | undefined;
    redirectProcess(context, () => trial?.site);

    const surprises: string[] = [];
    let wasBroken = false;
    let count = 0;
    for (const column of (IS_FULL ? COLUMNS : NAME_COLUMNS).filter(other => fitsRow(other, row)))
      for (const door of listDoors(row, column)) {
        // The pauses of `self-heal` grow with each outage, so a cluster gets only one.
        const needsBoot = UNDOS.includes(column) || wasBroken;
        if (trial === undefined || needsBoot || !(await resetTrial(trial))) trial = startTrial(context, row);

        surprises.push(
          ...listSurprises({ row, column: column.name, door }, await judgeCell(trial, column, door)),
        );
        wasBroken = column.broken !== undefined;
        count += 1;
      }

    context.diagnostic(`${count} cells`);
    assert.deepEqual(surprises, []);
  });
