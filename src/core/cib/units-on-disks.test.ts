import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseXml } from '../xml/parse.ts';
import { listUnitsToStop } from './units-on-disks.ts';

const meta = (name: string, value: string) =>
  `<meta_attributes><nvpair name="${name}" value="${value}"/></meta_attributes>`;
const ocf = (id: string, type: string) =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}"/>`;
const unit = (id: string, content = '') =>
  `<primitive id="${id}" class="systemd" type="${id}">${content}</primitive>`;
const stop = (timeout: string) =>
  `<operations><op name="stop" interval="0" timeout="${timeout}"/></operations>`;
const group = (...members: readonly string[]) => `<group id="shop">${members.join('')}</group>`;

const DISK = ocf('disk', 'Filesystem');

function list(resources: string, id: string, sections = '') {
  const { root } = parseXml(
    `<cib><configuration><resources>${resources}</resources>${sections}</configuration></cib>`,
  );
  return listUnitsToStop(root, id, { now: 0 });
}

const listIds = (resources: string, id: string) => list(resources, id).map(({ resource }) => resource);

test('the later units stop before the file system and before the first of them, the last one first', () => {
  const resources = group(unit('early'), DISK, ocf('ip', 'IPaddr2'), unit('db'), unit('web'));
  assert.deepEqual(listIds(resources, 'disk'), ['web', 'db']);
  assert.deepEqual(listIds(resources, 'db'), ['web', 'db']);
  for (const id of ['early', 'ip', 'web', 'deleted']) assert.deepEqual(listIds(resources, id), [], id);
});

test('a mount unit is a file system', () =>
  assert.deepEqual(listIds(group(unit('srv.mount'), unit('db')), 'srv.mount'), ['db']));

test('no unit stops without a file system in its ordered group', () => {
  assert.deepEqual(listIds(group(ocf('ip', 'IPaddr2'), unit('db')), 'db'), []);
  assert.deepEqual(listIds(`${DISK}${unit('db')}`, 'disk'), []);
  for (const name of ['ordered', 'collocated'])
    assert.deepEqual(listIds(group(meta(name, 'false'), DISK, unit('db')), 'disk'), [], name);
});

test('a unit that the cluster does not manage is left alone', () => {
  const resources = group(
    DISK,
    unit('db', meta('is-managed', 'false')),
    unit('web', meta('maintenance', 'true')),
  );
  assert.deepEqual(listIds(resources, 'disk'), []);
});

test('the units of a unique clone have the number of their instance', () =>
  assert.deepEqual(listIds(`<clone id="all">${group(DISK, unit('db'))}</clone>`, 'disk:1'), ['db:1']));

test('the timeout is that of the unit, else of its template, else of op_defaults, else 120 s, or 20 s beside a ticket', () => {
  const resources = `<template id="t" class="systemd" type="t">${stop('2min')}</template>${group(
    DISK,
    `<primitive id="own" template="t">${stop('3min')}</primitive>`,
    '<primitive id="derived" template="t"/>',
    unit('plain'),
  )}`;
  const listTimeouts = (sections = '') =>
    list(resources, 'disk', sections).map(({ stopTimeout }) => stopTimeout);
  assert.deepEqual(
    listTimeouts(`<op_defaults>${meta('timeout', '60')}</op_defaults>`),
    [60_000, 120_000, 180_000],
  );
  assert.equal(listTimeouts()[0], 120_000);
  assert.equal(
    listTimeouts('<constraints><rsc_ticket id="t1" rsc="disk" ticket="a"/></constraints>')[0],
    20_000,
  );
});
