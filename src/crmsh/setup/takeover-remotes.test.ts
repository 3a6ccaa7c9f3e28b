import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REMOTE_EXAMPLE, startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { runToolOnCib } from '../../../test/support/data/run-tool-on-cib.ts';
import { instant } from '../../core/base/time.ts';
import { listEffects } from '../../core/rehearsal/effects.ts';
import { schedule } from '../../core/scheduler/schedule.ts';
import { formatXml } from '../../core/xml/format.ts';
import { formatText } from '../../planning/change.ts';
import { readXml } from '../../planning/planner.ts';
import { tool as cibadmin } from '../../tools/cibadmin.ts';
import { CIB_SCRIPTS } from '../hosts/scripts/cib.ts';
import { formatHold, hasHolds } from './takeover-remotes.ts';

const now = instant(Date.UTC(2030, 0, 1));

/** After the restart, the cluster nodes are probed, and nothing is known of the others. */
const RESTARTED = formatXml(
  startOnPaper(REMOTE_EXAMPLE.replace('meta remote-node', 'meta maintenance=false remote-node'), now).cib,
)
  .replace(/<node_state [^>]*uname="(?:far|box|pods-\d)".*?<\/node_state>/gs, '')
  .replace(/<lrm_resource [^>]*type="remote".*?<\/lrm_resource>/gs, '');

async function hold(stage): Promise<string> {
  const text = formatHold(readXml(RESTARTED), stage);
  const { cib, err } = await runToolOnCib(cibadmin, RESTARTED, '-M', '-c', '-o', 'resources', '-X', text);
  assert.equal(err, '');
  return cib;
}

const listChanges = (cib: string) =>
  listEffects(schedule({ cib: readXml(cib), now }))
    .map(({ kind, subject }) => `${kind} ${subject}`)
    .sort();

test('while the services are held, the cluster starts only the connections', async () => {
  assert.ok(listChanges(RESTARTED).includes('Start web'));
  assert.deepEqual(listChanges(await hold('hosts')), ['Start box', 'Start far']);
  assert.deepEqual(listChanges(await hold('bundles')), [
    'Start box',
    'Start far',
    'Start pods-0',
    'Start pods-1',
  ]);
});

test('the release restores the configuration', async () => {
  const held = await hold('hosts');
  const { script } = CIB_SCRIPTS['edit-cib']({ edits: [{ kind: 'release-holds' }] });
  const args = script.split('cibadmin ')[1].replaceAll('"', '').split(' ');
  const { cib } = await runToolOnCib(cibadmin, held, ...args);
  assert.equal(hasHolds(readXml(held)), true);
  assert.equal(hasHolds(readXml(cib)), false);
  assert.equal(formatText(readXml(cib)), formatText(readXml(RESTARTED)));
  assert.equal((await runToolOnCib(cibadmin, cib, ...args)).exit, 'ok');
});
