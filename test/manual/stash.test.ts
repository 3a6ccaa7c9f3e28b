/** The write of `cibsecret stash` has the effects that `docs/operating/security.md` gives it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SECRET_MARK } from '../../src/core/model/secrets.ts';
import { HealingCluster } from '../support/clusters/healing-cluster.ts';

const define = (value: string, meta = ''): string =>
  `primitive portal systemd:portal params env-DBPASS="${value}" op monitor interval=10s ${meta}`;
const CHANGES = /^(?:start|stop) /;

test('a stash restarts the resource', () => {
  const cluster = new HealingCluster(define('secret'));
  const [node] = cluster.locate('portal');
  cluster.change(define(SECRET_MARK));
  assert.deepEqual(cluster.record(30_000, CHANGES), [`stop portal ${node}`, `start portal ${node}`]);
});

test('a stash and a refresh during a maintenance restart nothing', () => {
  const cluster = new HealingCluster(define('secret'));
  for (const change of [
    define('secret', 'meta maintenance=true'),
    define(SECRET_MARK, 'meta maintenance=true'),
    'refresh portal',
    define(SECRET_MARK, 'meta maintenance=false'),
  ]) {
    cluster.change(change);
    assert.deepEqual(cluster.record(30_000, CHANGES), [], change);
  }
  assert.equal(cluster.locate('portal').length, 1);
});
