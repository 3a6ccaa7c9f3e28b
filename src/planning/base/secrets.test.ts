import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startWithDc } from '../../../test/support/clusters/paper-cluster.ts';
import { BASE, define, now, remove, setAttribute } from '../../../test/support/clusters/planning-fixture.ts';
import { formatXml } from '../../core/xml/format.ts';
import { hideSecretsAndDigests } from './secrets.ts';

test('no part of the hidden CIB depends on a password, also not the history of a deleted resource', () => {
  const [first, second] = ['first', 'second'].map(password => {
    const services = ['db', 'old'].map(id => define(id, `params passwd=${password}`)).join('');
    const cib = setAttribute(remove(startWithDc(BASE + services, now), 'old'), '#digests-all', password);
    return formatXml(hideSecretsAndDigests({ cib, now }));
  });
  assert.match(first, /op-digest/);
  assert.equal(first, second);
});
