import assert from 'node:assert/strict';
import { test } from 'node:test';
import { element } from '../../xml/element.ts';
import { formatXml } from '../../xml/format.ts';
import { md5Of } from '../digest.ts';
import { UNKNOWN_LINEAGE } from '../lineage.ts';
import { planStore } from './store.ts';

const createCib = (...resources) =>
  element('cib', {}, [element('configuration', {}, [element('resources', {}, resources)])]);
const store = cib => planStore(cib, UNKNOWN_LINEAGE, { hasLive: false, nextBackup: 0 }).folderAfter.live;

test('the file and its digest are right after a resource has moved into a group', () => {
  const web = element('primitive', { id: 'web' }, [element('operations')]);
  for (const cib of [createCib(web), createCib(element('group', { id: 'shop' }, [web]))])
    assert.deepEqual(store(cib), {
      cib,
      text: formatXml(cib, { pretty: true }),
      digest: md5Of(` ${formatXml(cib)}\n`),
    });
});

test('an unchanged resource is not printed again', () => {
  const web = element('primitive', { id: 'web' });
  store(createCib(web));
  Object.defineProperty(web, 'attributes', { get: () => assert.fail('web is read') });
  assert.match(store(createCib(web, element('primitive', { id: 'db' }))).text, /"web".*"db"/s);
});
