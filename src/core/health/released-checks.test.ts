/** The CIB of a cluster of 0.6.0: node2 lacks a file of `portal`, and one of `mail`, whose findings are accepted. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { readClusterStatus } from '../status/read-cluster-status.ts';
import { parseXml } from '../xml/parse.ts';
import { listCurrentChecks } from './node-checks.ts';
import { createOverview } from './overview.ts';

test('the results of the node check of 0.6.0 are current, and an accepted finding stays accepted', () => {
  const text = readFileSync(`${import.meta.dirname}/../../../test/releases/810fda9e/units.xml`, 'utf8');
  const status = readClusterStatus({ cib: parseXml(text).root, now: Date.UTC(2027, 0, 3, 12, 47, 52) });
  assert.equal(listCurrentChecks(status).size, 2);
  assert.deepEqual(
    createOverview(status).problems.flatMap(({ kind, severity, text }) =>
      kind === 'service-check' && text.startsWith('node2') ? `${severity}: ${text}` : [],
    ),
    [
      'attention: node2 is not ready for portal: /usr/local/bin/portal is missing (checked 1 min ago)',
      'note: node2 is not ready for mail: /etc/mail.env is missing (checked 1 min ago)',
    ],
  );
});
