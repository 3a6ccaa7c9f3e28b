import assert from 'node:assert/strict';
import { test } from 'node:test';
import { instant } from '../base/time.ts';
import { parseXml } from '../xml/parse.ts';
import { placeDevices } from './device-placement.ts';

const cib = (resources: string, constraints = '') => {
  const parsed = parseXml(
    `<cib have-quorum="1"><configuration><crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>` +
      `<resources>${resources}</resources><constraints>${constraints}</constraints></configuration><status/></cib>`,
  );
  assert.ok(parsed.ok);
  return parsed.root;
};

const DEVICE =
  '<primitive id="f" class="stonith" type="fence_x"><instance_attributes id="i"><nvpair id="n" name="ip" value="10.0.0.1"/></instance_attributes></primitive>';
const placed = (document: ReturnType<typeof cib>, node: string) =>
  placeDevices({ cib: document, now: instant(0), node })
    .filter(({ needsStart }) => !needsStart)
    .map(({ id }) => id);

test('a fence device is available to all nodes without a ban', () => {
  assert.deepEqual(placeDevices({ cib: cib(DEVICE), now: instant(0), node: 'a' }), [
    { id: 'f', agent: 'fence_x', parameters: { ip: '10.0.0.1' } },
  ]);
});

test('a fence device is not available to a node with a negative location score', () => {
  const document = cib(DEVICE, '<rsc_location id="l" rsc="f" node="a" score="-INFINITY"/>');
  assert.deepEqual([placed(document, 'a'), placed(document, 'b')], [[], ['f']]);
});

test('a disabled fence device is available to no node, and an unknown node has no fence devices', () => {
  const stopped = DEVICE.replace(
    '</primitive>',
    '<meta_attributes id="m"><nvpair id="t" name="target-role" value="Stopped"/></meta_attributes></primitive>',
  );
  assert.deepEqual(placed(cib(stopped), 'a'), []);
  assert.equal(placeDevices({ cib: cib(stopped), now: instant(0), node: 'a' })[0]?.isDisabled, true);
  assert.deepEqual(placed(cib(DEVICE), 'c'), []);
});

test('a cloned fence device is listed once', () => {
  assert.deepEqual(placed(cib(`<clone id="c">${DEVICE}</clone>`), 'a'), ['f']);
});

test('the placement of a device shows that it provides unfencing', () => {
  const meta = '<meta_attributes id="m"><nvpair id="p" name="provides" value="unfencing"/></meta_attributes>';
  const document = cib(DEVICE.replace('</primitive>', `${meta}</primitive>`));
  assert.equal(placeDevices({ cib: document, now: instant(0), node: 'a' })[0]?.providesUnfencing, true);
});
