import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load, startWithDc } from '../../../../test/support/clusters/paper-cluster.ts';
import { define, now } from '../../../../test/support/clusters/planning-fixture.ts';
import { createPlan } from '../../../planning/plan.ts';
import { findFailedAlerts } from '../../health/failed-alerts.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { readClusterStatus } from '../../status/read-cluster-status.ts';
import { appendChildren } from '../../xml/edit.ts';
import { withChildren, type XmlElement } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { formatAlertFailure, identifyAlert } from '../alert-failures.ts';
import { readAlerts } from '../alerts.ts';
import { hideSecretsInCib } from './hide-secrets.ts';
import { findNewMask } from './stored-masks.ts';

const start = (secret: string): XmlElement =>
  startWithDc(
    `node 1: a attributes ipmi_password=${secret}
primitive power stonith:fence_scsi params passwd=${secret} meta provides=unfencing
${define('plain', 'params port=1')}
${define('own', `params passwd=${secret} op monitor interval=10s`)}
${define('embedded', `params options="user=a,password=${secret}"`)}
${define('member')}
group parent member params api_key=${secret}
${define('instance', `params token=${secret}`)}
clone all instance meta globally-unique=true
rsc_template model ocf:pacemaker:Dummy params passwd=${secret}
primitive derived @model
alert chat /bin/post to "https://chat.example.org/${secret}"`,
    now,
  );

const hide = (cib: XmlElement): XmlElement => hideSecretsInCib(cib, { now });
const listEffects = (cib: XmlElement, changed = cib): readonly string[] =>
  createPlan({ cib, now }, changed).effects.map(({ text }) => text);

test('two clusters that differ only in their secrets look the same, also in their digests', () => {
  assert.match(
    formatXml(start('first')),
    /op-digest="\w{32}".*#digests-all|#digests-all.*op-digest="\w{32}"/s,
  );
  assert.equal(formatXml(hide(start('first'))), formatXml(hide(start('second'))));
});

test('the hidden CIB has no restart, unless a parameter changes', () => {
  const cib = hide(start('first'));
  assert.deepEqual(schedule({ cib, now }).graph.synapses, []);
  assert.deepEqual(listEffects(cib), []);
  assert.match(listEffects(cib, load(cib, define('embedded', 'params options=other'))).join(), /embedded/);
  assert.match(listEffects(cib, load(cib, define('plain', 'params port=2'))).join(), /plain/);
});

test('the hidden CIB has the failure of an alert with a hidden URL, and the command for the real CIB', () => {
  const running = start('first');
  const [key = ''] = readAlerts(running, { now }).map(identifyAlert);
  const failure = formatAlertFailure({ node: 'a', key }, 'exit status 1');
  const cib = withChildren(
    running,
    running.children.map(part => (part.name === 'status' ? appendChildren(part, failure) : part)),
  );
  const listFindings = (document: XmlElement) => findFailedAlerts(readClusterStatus({ cib: document, now }));

  assert.equal(listFindings(cib).length, 1);
  assert.deepEqual(listFindings(hide(cib)), listFindings(cib));
});

test('a mask that is stored already prevents no other change', () => {
  const before = hide(start('first'));
  assert.equal(findNewMask({ before, after: load(before, define('new')) }), undefined);
});
