import assert from 'node:assert/strict';
import { test } from 'node:test';
import { IDLE, lose, now, report, run } from '../../../test/support/clusters/decision-fixture.ts';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import type { XmlElement } from '../../core/xml/element.ts';
import {
  describeUnmeasuredWrites,
  findReplicaProblem,
  listBadPromotions,
  listLosses,
  listServices,
} from './copies.ts';

const readServices = (cib: XmlElement) => listServices(schedule({ cib, now }).status);

test('a constraint that promotes a replica without a positive score is noticed', () => {
  const forced = run(load(IDLE, 'location force db role=Promoted inf: c'));
  assert.match(listBadPromotions(readServices(IDLE), readServices(forced)).join(), /on c is not ready/);
});

test('a copy that has failed, or whose node is lost, does not count', () => {
  const [db] = readServices(report(IDLE, 'store_monitor_10000@a=1'));
  assert.equal(findReplicaProblem(db, 'a'), 'the replica of db on a has failed');
  assert.deepEqual(
    listLosses(readServices(IDLE), readServices(lose('b'))).map(({ service }) => service),
    ['db', 'web'],
  );
});

test('only a primary has writes that a downtime omits', () => {
  assert.deepEqual(describeUnmeasuredWrites(readServices(IDLE)), [
    'Not measured: whether writes to db have waited for a replica.',
  ]);
});
