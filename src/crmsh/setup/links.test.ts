import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseAddresses } from '../../observation/addresses.ts';
import { selectLinks } from './links.ts';

/** Creates a host with addresses such as `eth0 10.0.0.1/24`. `client`: the address of the first host in the ssh connection. */
function createHost(name: string, addresses: readonly string[], client?: string) {
  return {
    name,
    addresses: parseAddresses(addresses.join('\n')),
    connection: client && { client, own: '203.0.113.9' },
  };
}

const DEFAULTS = { interfaces: [], usesIpv6: false };

test('all networks that the hosts share become links, the one of the ssh connection first', () => {
  const first = createHost('a', [
    'eth0 10.0.0.1/24',
    'eth1 10.0.1.1/24',
    'eth1 fd00::1/64',
    'eth2 10.0.2.1/24',
  ]);
  const second = createHost('b', ['lan 10.0.1.2/24', 'san 10.0.0.2/24', 'lan fd00::2/64'], '10.0.1.1');
  assert.deepEqual(selectLinks([first, second], DEFAULTS), [
    ['10.0.1.1', '10.0.1.2'],
    ['10.0.0.1', '10.0.0.2'],
  ]);
  assert.deepEqual(selectLinks([first, second], { ...DEFAULTS, usesIpv6: true }), [['fd00::1', 'fd00::2']]);
});

test('networks for containers and networks with equal addresses do not become links', () => {
  const addresses = ['docker0 172.17.0.1/16', 'br0 192.168.122.1/24'];
  const first = createHost('a', [...addresses, 'eth0 10.0.0.1/24']);
  const second = createHost('b', [...addresses, 'eth0 10.0.0.2/24'], '10.0.0.1');
  assert.deepEqual(selectLinks([first, second], DEFAULTS), [['10.0.0.1', '10.0.0.2']]);
});

test('hosts in different networks are linked by the addresses of their ssh connections', () => {
  const first = createHost('a', ['eth0 10.0.0.1/24']);
  const second = createHost('b', ['eth0 203.0.113.9/24'], '10.0.0.1');
  assert.deepEqual(selectLinks([first, second], DEFAULTS), [['10.0.0.1', '203.0.113.9']]);
});

test('the administrator selects the links by interface or address', () => {
  const first = createHost('a', ['eth0 10.0.0.1/24', 'eth1 10.0.1.1/24']);
  const second = createHost('b', ['eth0 10.0.0.2/24'], '10.0.0.1');
  const select = (...interfaces: readonly string[]) =>
    selectLinks([first, second], { ...DEFAULTS, interfaces });
  assert.deepEqual(select('10.0.0.1'), [['10.0.0.1', '10.0.0.2']]);
  assert.equal(select('eth0', 'eth1').message, 'b: no address in the network of 10.0.1.1');
  assert.equal(select('eth7').message, 'a has no interface or address eth7');
});
