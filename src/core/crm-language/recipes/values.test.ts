import assert from 'node:assert/strict';
import { isIP } from 'node:net';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { createExampleValues } from '../../../../test/support/data/recipe-values.ts';
import { isAddress } from '../../model/ip-addresses.ts';
import { TEMPLATES } from './templates.ts';
import { TERMINAL_RECIPES } from './terminal-recipes.ts';
import { readValues } from './values.ts';

const RECIPES = { ...TEMPLATES, ...TERMINAL_RECIPES };

/** The other parameters have their examples, except the netmask. */
function read(recipe: string, written: Record<string, string>) {
  const { cidr_netmask: _, ...examples } = createExampleValues(RECIPES[recipe]);
  return readValues(recipe, RECIPES[recipe].parameters, { ...examples, ...written });
}

const UUID = '0a3407de-014b-458b-b5c1-848e92a327a3';

for (const [recipe, written, stored = written] of [
  ['nginx', { ip: '192.0.2.9/24' }, { ip: '192.0.2.9', cidr_netmask: '24' }],
  ['nginx', { ip: '192.0.2.9/255.255.254.0', cidr_netmask: '/23' }, { cidr_netmask: '23' }],
  ['nginx', { ip: ' 192.0.2.9 ', cidr_netmask: '' }, { ip: '192.0.2.9', cidr_netmask: undefined }],
  ['nginx', { ip: '[2001:db8::9]/64' }, { ip: '2001:db8::9', cidr_netmask: '64' }],
  ['nginx', { cidr_netmask: '255.255.255.0' }, { cidr_netmask: '24' }],
  ['carrier', { ip: '192.0.2.9/24' }, { ip: '192.0.2.9', cidr_netmask: undefined }],
  ['virtual-ip', { nic: 'eth0.10@eth0' }, { nic: 'eth0.10' }],
  ['virtual-ip', { nic: 'eth0:shop' }],
  ['application', { unit: 'systemd:shop@1.service' }, { unit: 'shop@1.service' }],
  ['application', { memory: '1.5G' }, { memory: '1536' }],
  ['application', { memory: '300 MiB' }, { memory: '300' }],
  ['application', { memory: '300' }],
  ['application', { 'self-heal': 'No' }, { 'self-heal': 'false' }],
  ['application', { 'same-files': '/etc/a,b, /opt/c  /d' }, { 'same-files': '/etc/a,b /opt/c /d' }],
  [
    'gateway',
    { host_list: '192.0.2.1, gw.example,fe80::1%a' },
    { host_list: '192.0.2.1 gw.example fe80::1%a' },
  ],
  ['mailto', { email: 'mailto:a@example.com,root' }, { email: 'a@example.com,root' }],
  ['filesystem', { device: `UUID="${UUID}"` }, { device: `/dev/disk/by-uuid/${UUID}` }],
  [
    'filesystem',
    { device: 'LABEL=shop', fstype: 'XFS' },
    { device: '/dev/disk/by-label/shop', fstype: 'xfs' },
  ],
  ['filesystem', { device: '-L shop', directory: '/srv/my shop/' }],
  ['filesystem', { device: 'nas:/shop', fstype: 'nfs' }],
  ['filesystem', { device: 'pool/shop', fstype: 'zfs' }],
  ['nfsserver', { options: '(rw, sync)' }, { options: 'rw,sync' }],
  ['nfsserver', { clientspec: '0.0.0.0/0.0.0.0', fsid: UUID }],
  ['nfsserver', { clientspec: '*.example.com', fsid: 'root' }],
  ['lvm', { vgname: '/dev/data' }, { vgname: 'data' }],
  ['galera', { wsrep_cluster_address: 'a, b c' }, { wsrep_cluster_address: 'gcomm://a,b,c' }],
  ['galera', { wsrep_cluster_address: 'gcomm://a:4567,[2001:db8::1]:4567?pc.wait_prim=no' }],
])
  test(`${recipe} takes ${JSON.stringify(written)}`, () => {
    const values = read(recipe, written);
    assert.ok(values instanceof Map, values.message);
    for (const [key, value] of Object.entries(stored)) assert.equal(values.get(key), value, key);
  });

for (const [recipe, key, texts, others] of [
  ['nginx', 'id', ['', 'my site', '1site', 'a\nproperty stonith-enabled=false']],
  [
    'nginx',
    'ip',
    ['', 'shop', '192.0.2', '192.0.2.256', '192.0.2.09', '192.0.2.9:80', '192.0.2.9,192.0.2.8'],
  ],
  ['nginx', 'ip', ['192.0.2.9/', '192.0.2.9/0', '192.0.2.9/33', '2001:db8::9/129', '::9/255.0.0.0']],
  ['nginx', 'cidr_netmask', ['0', '33', '255.0.255.0', '24bit']],
  ['nginx', 'cidr_netmask', ['16'], { ip: '192.0.2.9/24' }],
  ['nginx', 'configfile', ['nginx.conf', '~/nginx.conf']],
  ['virtual-ip', 'nic', ['eth0 eth1', 'eth0,eth1', '/dev/eth0']],
  ['application', 'unit', ['my shop', './shop.service']],
  ['application', 'memory', ['0', '-1G', '2K', '50%', '2147483648']],
  ['application', 'self-heal', ['maybe']],
  ['application', 'check-restart', ['true', '1m30s', '-5s']],
  ['application', 'same-files', ['etc/shop', '/etc/shop shop.conf']],
  ['gateway', 'host_list', [',', '192.0.2.1/24', '192.0.2.300', 'http://gw']],
  ['mailto', 'email', ['admin@', '@example.com', '-s']],
  ['mailto', 'subject', ['two\nlines']],
  ['filesystem', 'device', ['sdb1', 'data/shop', 'UUID=']],
  ['filesystem', 'directory', ['srv', '/', '//.']],
  ['filesystem', 'fstype', ['xfs ext4']],
  ['filesystem', 'options', ['-o ro', 'ro noatime']],
  ['filesystem', 'storage', ['', '/dev/data']],
  ['lvm', 'vgname', ['data/shop', '/dev/data/shop']],
  ['drbd', 'drbd_resource', ['/dev/drbd0']],
  ['nfsserver', 'clientspec', ['', 'a b', 'a,b', '*(rw)', '192.0.2.0/33', '192.0.2']],
  ['nfsserver', 'fsid', ['-1', '1,2', 'shop']],
  ['galera', 'wsrep_cluster_address', ['gcomm://', 'gcomm:/a,b', 'tcp://a']],
  ['galera', 'count', ['0', 'three', '2.5']],
])
  test(`${recipe} refuses wrong values of ${key}, such as ${JSON.stringify(texts[0])}`, () => {
    for (const text of texts)
      assert.match(
        read(recipe, { ...others, [key]: text }).message ?? text,
        new RegExp(`for ${key}: expected `),
      );
  });

test('the refusal of a URL has the reason, and not the password', () => {
  assert.equal(
    read('application', { 'check-url': 'http://anna:secret@localhost/' }).message,
    'check-url is not valid: the check sends no user and no password',
  );
});

test('a misspelt parameter gets the right name', () => {
  assert.match(read('application', { self_heal: 'true' }).message, /did you mean self-heal\?$/);
});

test('Node.js accepts the same addresses', () => {
  const damaged = fc
    .tuple(fc.oneof(fc.ipV4(), fc.ipV6()), fc.nat(20), fc.constantFrom('', ':', '::', '.', '0', 'f', 'g'))
    .map(([address, i, insertion]) => address.slice(0, i) + insertion + address.slice(i));
  fc.assert(
    fc.property(damaged, text => isAddress(text) === (isIP(text) !== 0)),
    { numRuns: 2000, seed: 1 },
  );
});
