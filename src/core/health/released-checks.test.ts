/** The results of the node check, of alert agents and of gates in the CIBs of earlier releases. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { parseXml } from '../xml/parse.ts';
import { listCurrentChecks } from './node-checks.ts';
import { createOverview } from './overview.ts';

function readSample(path, now) {
  const text = readFileSync(`${import.meta.dirname}/../../../test/releases/${path}`, 'utf8');
  return readClusterStatus({ cib: parseXml(text).root, now });
}

const listObstaclesOfNode2 = status =>
  createOverview(status).problems.flatMap(({ kind, severity, text }) =>
    kind === 'service-check' && text.startsWith('node2') ? `${severity}: ${text}` : [],
  );

test('the results of the node check of 0.6.0 are current, and an accepted finding stays accepted', () => {
  const status = readSample('0.6.0/units.xml', Date.UTC(2027, 0, 3, 12, 47, 52));
  assert.equal(listCurrentChecks(status).size, 2);
  assert.deepEqual(listObstaclesOfNode2(status), [
    'attention: node2 is not ready for portal: /usr/local/bin/portal is missing (checked 1 min ago)',
    'note: node2 is not ready for mail: /etc/mail.env is missing (checked 1 min ago)',
  ]);
});

test('the keyed digests of the node check of 0.7.0 show a file that differs', () => {
  const status = readSample('0.7.0/checks.xml', Date.UTC(2027, 0, 4, 22, 29, 10));
  assert.equal(listCurrentChecks(status).size, 2);
  assert.deepEqual(listObstaclesOfNode2(status), [
    'note: node2: /etc/portal.conf differs from the file that portal has on node1 (checked 1 min ago)',
  ]);
});

test('the failures of an alert agent and of a gate that 0.8.0 has recorded are problems', () => {
  const { problems } = createOverview(readSample('0.8.0/failures.xml', Date.UTC(2027, 0, 5, 21, 18, 13)));
  assert.deepEqual(
    problems.filter(({ kind }) => kind !== 'no-monitor').map(({ text }) => text),
    [
      'The agent of the alert mail to anna has failed on pannier: exit status 1',
      'door cannot open on pannier, so its clients may still wait',
    ],
  );
});
