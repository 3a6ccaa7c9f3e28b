import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatXml } from '../xml/format.ts';
import { parseXml } from '../xml/parse.ts';
import { selectDeviceConfiguration } from './device-configuration.ts';
import { placeDevices } from './device-placement.ts';

const AGENT = 'class="stonith" type="x"';
const BAN = 'rsc_location id="ban" node="a" score="-INFINITY"';
const SET = '<resource_set id="set"><resource_ref id="web"/><resource_ref id="f"/></resource_set>';
const tag = (...ids: string[]) => `<tag id="t">${ids.map(id => `<obj_ref id="${id}"/>`).join('')}</tag>`;

/** Each case keeps the device from node a. */
const CASES = {
  'a ban': { constraints: `<${BAN} rsc="f"/>` },
  'a pattern': { constraints: `<${BAN} rsc-pattern="^f"/>` },
  'a ticket': { constraints: '<rsc_ticket id="k" rsc="f" ticket="site"/>' },
  'its tag': { tags: tag('f'), constraints: `<${BAN} rsc="t"/>` },
  'its clone': {
    device: `<clone id="c"><primitive id="f" ${AGENT}/></clone>`,
    constraints: `<${BAN} rsc="c"/>`,
  },
  'its template': {
    device: `<template id="t" ${AGENT}/><primitive id="f" template="t"/>`,
    constraints: `<${BAN} rsc="t"/>`,
  },
  'a tag with a service': { tags: tag('web', 'f'), constraints: `<${BAN} rsc="t"/>` },
  'a set with a service': { constraints: `<${BAN}>${SET}</rsc_location>` },
  'the set of an ordering with a service': {
    constraints: `<rsc_order id="o">${SET}</rsc_order><${BAN}><resource_set id-ref="set"/></rsc_location>`,
  },
  'attributes that it shares with a service': {
    device: `<primitive id="f" ${AGENT}><meta_attributes id-ref="off"/></primitive>`,
    marks: { isDisabled: true },
  },
};

for (const [
  cause,
  { device = `<primitive id="f" ${AGENT}/>`, constraints = '', tags = '', marks = {} },
] of Object.entries(CASES)) {
  test(`the part for the devices keeps one from a node by ${cause}`, () => {
    const { root } = parseXml(`<cib><configuration><nodes><node id="1" uname="a"/></nodes><resources>${device}
      <primitive id="web" class="lsb" type="x"><meta_attributes id="off"><nvpair id="r" name="target-role" value="Stopped"/></meta_attributes></primitive>
      </resources><constraints>${constraints}<rsc_location id="l" rsc="web" node="a" score="1"/></constraints><tags>${tags}</tags></configuration></cib>`);
    const cib = selectDeviceConfiguration(root);
    assert.deepEqual(placeDevices({ cib, now: 0, node: 'a' }), [
      { id: 'f', agent: 'x', parameters: {}, needsStart: true, ...marks },
    ]);
    assert.equal(formatXml(cib).includes('"web"'), cause.endsWith('a service'));
  });
}
