/** The downtime that the record reports, beside the one of a client that sends a request every 100 ms. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealingCluster } from '../../test/support/clusters/healing-cluster.ts';
import { measureDowntime } from '../core/events/downtime.ts';
import { listRecordedIncidents } from '../core/events/incidents.ts';
import { describeCost, sumDowntimes } from '../core/events/trouble.ts';
import { nodeName } from '../core/model/names.ts';
import { listEntries } from '../planning/history/history-entries.ts';
import { findRouting } from '../planning/services/service-facts.ts';

const STEP_MS = 100;
const TOLERANCE_MS = 2000;

const ADDRESS = 'primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.9 op monitor interval=10s';
const CHECK = 'check-url=http://127.0.0.1/unit';

const SINGLE = `${ADDRESS}
primitive unit Dummy op start timeout=100s op monitor interval=10s meta ${CHECK}
group shop ip unit
location home shop 100: n2
`;

const STATELESS = `${ADDRESS}
primitive unit Dummy op monitor interval=500ms meta ${CHECK} check-timeout=1s check-attribute=serves
clone shop unit
colocation beside inf: ip shop
location serving ip rule 1000: serves eq 1
location home ip 100: n2
`;

class Site {
  readonly cluster: HealingCluster;
  /** By node: until when its program gives no good answer. */
  readonly #badUntil = new Map<string, number>();
  readonly #earlierCount: number;
  #lostMs = 0;

  constructor(statements: string, warmUpMs = 0) {
    this.cluster = new HealingCluster(statements);
    this.cluster.run(120_000);
    this.#earlierCount = this.#listIncidents().length;
    this.cluster.watch({
      actionStarted: ({ service, action, node }) => {
        if (service === 'unit' && action === 'start') this.afflict('erring', warmUpMs, node);
      },
    });
  }

  afflict(symptom: 'erring' | 'frozen', durationMs: number, node = 'n2'): void {
    this.cluster.world.programs.afflict({ service: 'unit', symptom, durationMs, node: nodeName(node) });
    this.#badUntil.set(node, this.cluster.world.now + durationMs);
  }

  run(durationMs: number): void {
    const { cluster } = this;
    const serves = (node: string) =>
      cluster.locate('unit').includes(node) && cluster.world.now >= (this.#badUntil.get(node) ?? 0);
    for (let time = 0; time < durationMs; time += STEP_MS) {
      cluster.run(STEP_MS);
      if (!cluster.locate('ip').some(serves)) this.#lostMs += STEP_MS;
    }
  }

  #listIncidents() {
    return listRecordedIncidents(this.cluster.readEvents('n1'));
  }

  get incidents() {
    return this.#listIncidents().slice(this.#earlierCount);
  }

  /** By how much the history and the panel exceed the downtime of the client. */
  measureExcesses(): readonly number[] {
    const { status } = this.cluster;
    const events = this.cluster.readEvents('n1');
    const panel = measureDowntime(events, ['ip', 'unit'], status.now, findRouting(status, 'shop')).durationMs;
    const history = Math.max(...this.incidents.flatMap(sumDowntimes).map(({ durationMs }) => durationMs));
    return [history - this.#lostMs, panel - this.#lostMs];
  }
}

const MOVES = { 'a move': 'location home shop 100: n3', 'a standby': 'standby n2' };

const FAULTS: Readonly<Record<string, (site: Site) => void>> = {
  'a crash': ({ cluster }) => cluster.kill('unit'),
  'a lost host': ({ cluster }) => cluster.destroy('n2'),
  'a hang that passes': site => site.afflict('frozen', 50_000),
  'a hang that an administrator ends': site => {
    site.afflict('frozen', 600_000);
    site.run(50_000);
    site.cluster.change(MOVES['a move']);
  },
};

for (const warmUpMs of [0, 20_000]) {
  for (const [name, change] of Object.entries(MOVES))
    test(`${name} has the downtime of the client, with a warm-up of ${warmUpMs} ms`, () => {
      const site = new Site(SINGLE, warmUpMs);
      site.cluster.change(change);
      site.run(30_000);
      for (const excess of site.measureExcesses())
        assert.ok(Math.abs(excess) <= TOLERANCE_MS, `${excess} ms`);
    });

  for (const [name, cause] of Object.entries(FAULTS))
    test(`the downtime of ${name} is not too short, with a warm-up of ${warmUpMs} ms`, () => {
      const site = new Site(SINGLE, warmUpMs);
      cause(site);
      site.run(90_000);
      // The last good answer is up to one interval old, and so can be the first one after a hang.
      for (const excess of site.measureExcesses())
        assert.ok(excess >= -TOLERANCE_MS && excess < 25_000, `${excess} ms`);
    });
}

test('the address of a clone is away from the last good answer of the copy that it leaves', () => {
  const site = new Site(STATELESS);
  site.afflict('frozen', 600_000);
  site.run(30_000);
  for (const excess of site.measureExcesses())
    assert.ok(excess >= -STEP_MS && excess <= TOLERANCE_MS, `${excess} ms`);
});

test('a service that has not answered since its start was away for at least the time so far', () => {
  const site = new Site(SINGLE, 20_000);
  site.cluster.change(MOVES['a move']);
  site.run(5000);
  assert.match(
    site.incidents.flatMap(sumDowntimes).find(({ resource }) => resource === 'unit')?.precision ?? '',
    /lower-limit/,
  );
  site.run(20_000);
  assert.match(describeCost(site.incidents[0]), /^unit was away for 2\d\.\d s; /);
});

test('the list of the page has the warm-up in the entry of its transition', () => {
  const site = new Site(SINGLE, 20_000);
  site.cluster.change(MOVES['a move']);
  site.run(25_000);
  assert.match(listEntries(site.cluster.readEvents('n1')).at(-1)?.details ?? '', /away: .*unit 2\d\.\d s$/);
});

test('a gate closes only in a move, and has no downtime', () => {
  const gate = 'primitive gate ocf:pacemaker:gate op monitor interval=10s';
  const site = new Site(`${SINGLE}${gate}\ncolocation with inf: gate shop\norder after Mandatory: shop gate`);
  const { cluster } = site;
  for (const change of [MOVES['a move'], `${gate} meta target-role=Stopped`]) {
    cluster.change(change);
    cluster.run(10_000);
  }
  const stops = cluster.runs.filter(({ service, action }) => service === 'gate' && action === 'stop');
  assert.deepEqual(
    stops.map(({ parameters }) => parameters.CRM_meta_stops_alone),
    [undefined, 'true'],
  );

  cluster.change(`${gate} meta target-role=Started`);
  cluster.run(10_000);
  cluster.destroy('n3');
  cluster.run(60_000);
  const absent = site.incidents.flatMap(({ absences }) => absences.map(({ resource }) => resource));
  assert.deepEqual(new Set(absent), new Set(['ip', 'unit']));
});
