import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCompanion, wouldChangeOthers } from './related-units.ts';

/** Each unit is active, unless its name begins with `off`. */
const createUnit = (units, name) => ({
  name,
  selectOther: other => createUnit(units, other),
  readState: async () => ({ activeState: name.startsWith('off') ? 'inactive' : 'active' }),
  readProperty: async (_state, property) => units[name]?.[property.split('.')[1]] ?? [],
});

for (const [title, app, expected] of [
  ['its socket', { TriggeredBy: ['app.socket'] }, true],
  ['a stopped socket', { TriggeredBy: ['off.socket'] }, false],
  ['a worker', { Wants: ['worker.service'] }, true],
  ['a worker that has ended', { Wants: ['off.service'] }, false],
  ['a service of the boot', { Wants: ['mail.service'] }, true],
  ['a mount of the boot', { Requires: ['opt.mount'] }, false],
  ['a part of the host', { Wants: ['network-online.target'], Requires: ['system.slice'] }, false],
  ['the job of a timer', { RequiredBy: ['job.service'] }, true],
  ['another user', { RequiredBy: ['mail.service'] }, false],
])
  test(`${title} ${expected ? 'keeps' : 'does not keep'} a dying unit on its host`, async () => {
    const units = {
      app,
      'mail.service': { WantedBy: ['multi-user.target'] },
      'opt.mount': { RequiredBy: ['local-fs.target'] },
      'job.service': { TriggeredBy: ['job.timer'] },
    };
    assert.equal(await hasCompanion(createUnit(units, 'app'), {}), expected);
  });

const WANTS = { Wants: ['off.service'] };

for (const [title, app, off, expected] of [
  ['a stopped database', WANTS, {}, true],
  ['a stopped database behind a running unit', { Requires: ['all.service'] }, {}, true],
  ['a rollback after each failure', { OnFailure: ['off.service'] }, {}, true],
  ['a stopped database that it upholds', { Upholds: ['off.service'] }, {}, true],
  ['a running rival', { ConflictedBy: ['sorry.service'] }, {}, true],
  ['a stopped rival', { Conflicts: ['off.service'] }, {}, false],
  ['a running database', { Requires: ['db.service'] }, {}, false],
  ['a missing unit', WANTS, { LoadState: 'not-found' }, false],
  ['a running part', { ConsistsOf: ['worker.service'] }, {}, true],
  ['a running unit that gets its stop', { PropagatesStopTo: ['worker.service'] }, {}, true],
  ['a running unit that is bound to it', { BoundBy: ['worker.service'] }, {}, true],
  ['its own part', WANTS, { PartOf: ['app'] }, false],
  ['a unit that stops when it is unneeded', WANTS, { StopWhenUnneeded: true }, false],
  ['a unit whose condition has failed', WANTS, { ConditionResult: false, ConditionTimestamp: 1 }, false],
])
  test(`an attempt ${expected ? 'waits' : 'does not wait'} for ${title}`, async () => {
    const units = { app, 'all.service': WANTS, 'off.service': { LoadState: 'loaded', ...off } };
    assert.equal(await wouldChangeOthers(createUnit(units, 'app')), expected);
  });
