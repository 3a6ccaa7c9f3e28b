import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { nodeId } from '../core/model/names.ts';
import { element } from '../core/xml/element.ts';
import { formatXml } from '../core/xml/format.ts';
import { withTemporaryFolder } from '../system/temporary-folder.ts';
import { ReloadCopy } from './reload-copy.ts';
import { StatusStore } from './status-store.ts';

const history = (id: string) => `<lrm><lrm_resources><lrm_resource id="${id}"/></lrm_resources></lrm>`;
const CIB = `<cib have-quorum="1"><configuration/><status>
  <node_state id="1" uname="a" crmd="online" expected="member">${history('db')}</node_state>
  <node_state id="2" uname="b" crmd="offline" expected="down"/>
  <node_state id="3" uname="c" crmd="online" expected="down">${history('web')}</node_state>
  <tickets><ticket_state id="site" granted="true"/></tickets>
</status></cib>`;

/** Starts with an outdated part in the store. */
const importCopy = (text: string | undefined) =>
  withTemporaryFolder(async folder => {
    const path = join(folder, 'reload.xml');
    const store = new StatusStore({
      path: join(folder, 'status'),
      reportProblem: assert.fail,
      reportUnreadable: assert.fail,
    });
    store.save('history-old', element('lrm_resource', { id: 'old' }));
    if (text !== undefined) writeFileSync(path, text);
    const messages: string[] = [];
    new ReloadCopy(path, { write: (_, message) => void messages.push(message) }).moveTo(store, nodeId('1'));
    assert.equal(existsSync(path), false);
    return { parts: store.read().map(part => formatXml(part)), messages };
  });

test('the copy becomes the saved status: tickets, stopped nodes and the history of this node', async () => {
  const {
    parts: [cluster = '', ...histories],
  } = await importCopy(CIB);
  assert.match(
    cluster,
    /have-quorum="1".*uname="b" crmd="offline" expected="down".*id="site" granted="true"/,
  );
  assert.doesNotMatch(cluster, /uname="c"/, 'a node that still runs is not saved as down');
  assert.deepEqual(histories, ['<lrm_resource id="db"/>']);
});

test('without a copy, the saved status stays', async () => {
  assert.deepEqual(await importCopy(undefined), { parts: ['<lrm_resource id="old"/>'], messages: [] });
});

test('a damaged copy is reported, and no outdated status is used', async () => {
  const { parts, messages } = await importCopy('<cib');
  assert.deepEqual(parts, []);
  assert.match(messages.join(), /reload.xml: line 1/);
});
