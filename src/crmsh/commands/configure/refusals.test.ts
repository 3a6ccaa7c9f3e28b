import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { runScenario } from '../../../../test/support/clusters/scheduler-scenario.ts';
import { createBench } from '../../../../test/support/data/shell-fixture.ts';
import { formatXml } from '../../../core/xml/format.ts';

for (const [line, advice] of [
  ['delete old', /--force ends and deletes it, while the resources that depend on it continue\n/],
  ['delete nas', /--force deletes it, and keeps its members\n/],
  ['rename old new', /which restarts it and the resources that depend on it\n/],
  ['rename nas new', /while its members continue\n/],
] as const)
  test(`the refusal of "${line}" advises no stop, which would interrupt the later members`, async context => {
    const { crm, file, takeErrors } = createBench(context);
    const running = 'primitive old Dummy; primitive photos Dummy; group nas old photos';
    const xml = formatXml(runScenario({ running }).status.cib);
    writeFileSync(file, xml);
    assert.equal(await crm('configure', ...line.split(' ')), false);
    const errors = takeErrors();
    assert.match(errors, advice);
    assert.doesNotMatch(errors, /stop/);
    assert.equal(readFileSync(file, 'utf8'), xml);
  });
