import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from '../../../test/support/clusters/paper-cluster.ts';
import { now, RUNNING } from '../../../test/support/clusters/planning-fixture.ts';
import { hideSecretsInCib } from '../../core/cib/access/hide-secrets.ts';
import { formatAlertFailure, identifyAlert } from '../../core/cib/alert-failures.ts';
import { readAlerts } from '../../core/cib/alerts.ts';
import { findFailedAlerts } from '../../core/health/failed-alerts.ts';
import { hideInOutput, hideInText, hideRecipient } from '../../core/model/secrets.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { withChildren, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { exportFile, mergeFile } from '../apply/merge-file.ts';
import { hideSecrets } from '../base/secrets.ts';
import { formatText } from '../change.ts';

const KEY = '7c41e09b5a3d';
const FIRST = `https://pager.example.org/integration/${KEY}1/enqueue`;
const SECOND = `https://pager.example.org/integration/${KEY}2/enqueue`;
const HIDDEN = 'https://pager.example.org/******';

const apply = (cib: XmlElement, text: string) => mergeFile(cib, { text });
const listUrls = (cib: XmlElement) => readAlerts(cib, { now }).map(({ recipient }) => recipient);
const defineAlert = (...recipients: readonly string[]): string =>
  `alert pager /bin/post ${recipients.map(recipient => `to ${recipient}`).join(' ')}`;

for (const [recipient, hidden] of [
  [FIRST, HIDDEN],
  [`https://api.example.org/bot12:${KEY}/sendMessage?chat_id=1`, 'https://api.example.org/******'],
  [`http://[::1]:8099?${KEY}`, 'http://[::1]:8099/******'],
  [`https://hooks.example.org/services/T1/B1/${KEY}${KEY}`, 'https://hooks.example.org/******'],
  [`https://ann:${KEY}@example.org/${KEY}`, 'https://ann:******@example.org/******'],
  [`https://ann:${KEY}@example.org`, 'https://ann:******@example.org'],
  [`https://${KEY}@example.org/`, 'https://******@example.org/'],
] as const)
  test(`the recipient ${recipient} is hidden, and an applied export keeps it`, () => {
    assert.equal(hideRecipient(recipient), hidden);
    const { cib } = apply(RUNNING, defineAlert(`"${recipient}"`));

    const texts = [
      exportFile(cib),
      formatXml(hideSecrets(cib)),
      formatXml(hideSecretsInCib(cib, { now })),
      hideInText(formatText(cib)),
      hideInOutput(`curl: cannot reach ${recipient}`, [['CRM_alert_recipient', recipient]]),
      apply(load(RUNNING, defineAlert(`"${recipient}"`, 'root')), defineAlert('root')).kept.join(),
    ];
    for (const text of texts) assert.doesNotMatch(text, new RegExp(KEY));
    assert.equal(apply(cib, defineAlert(`"${hidden}"`)).cib, cib);
  });

test('a recipient without a path stays visible', () => {
  for (const recipient of [
    'root@example.org',
    '/var/log/alerts',
    'file:///var/log/a',
    'https://example.org/',
  ])
    assert.equal(hideRecipient(recipient), recipient);
});

test('each of two hidden URLs on one host keeps its key', () => {
  const { cib } = apply(RUNNING, defineAlert(`"${FIRST}"`, `{ "${SECOND}" meta timeout=9s }`));
  const first = `"${HIDDEN}"`;
  const second = `{ "${HIDDEN}" meta timeout=9s }`;

  assert.equal(apply(cib, defineAlert(first, second)).cib, cib);
  assert.deepEqual(listUrls(apply(cib, defineAlert(second)).cib), [SECOND]);
  assert.deepEqual(listUrls(load(cib, defineAlert(second, first))), [SECOND, FIRST]);
});

test('a hidden URL is refused if it can stand for two, or has another host', () => {
  const { cib } = apply(RUNNING, defineAlert(`"${FIRST}"`, `"${SECOND}"`));
  const findProblem = (url: string) => apply(cib, defineAlert(`"${url}"`)).problems[0]?.message ?? '';

  assert.match(findProblem(HIDDEN), /several stored values/);
  assert.match(findProblem('https://other.example.org/******'), /no stored value/);
});

test('an export that hides only the end of a webhook keeps its URL', () => {
  const url = `https://chat.example.org/hooks/team/${KEY}${KEY}`;
  const { cib } = apply(RUNNING, defineAlert(`"${url}"`));
  assert.equal(apply(cib, defineAlert('"https://chat.example.org/hooks/team/******"')).cib, cib);
});

test('a failed delivery names its recipient, without the key', () => {
  const { cib } = apply(RUNNING, defineAlert(`"${FIRST}"`, `"${SECOND}"`, 'root'));
  const failures = readAlerts(cib, { now })
    .slice(1)
    .map(alert => formatAlertFailure({ node: 'a', key: identifyAlert(alert) }, 'timed out'));
  const children = cib.children.map(part =>
    part.name === 'status' ? withChildren(part, [...part.children, ...failures]) : part,
  );

  const status = readClusterStatus({ cib: withChildren(cib, children), now });
  assert.deepEqual(
    findFailedAlerts(status).map(({ text }) => text),
    [`${HIDDEN} (2 of 2)`, 'root'].map(
      to => `The agent of the alert pager to ${to} has failed on a: timed out`,
    ),
  );
});
