import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { instant } from '../../core/base/time.ts';
import { applyChange } from '../change.ts';
import { listAgentChanges } from './changed-agents.ts';

const now = instant(Date.UTC(2030, 0, 1));
const CLUSTER = `node 1: ash
node 2: elm
primitive mounted Filesystem
primitive shop Dummy
location home mounted 100: elm
property stonith-enabled=false`;
const DB = 'primitive new mysql params log=/log';
const ROUTE = 'primitive new Route params device=eth0';
const DISK = 'primitive disk Filesystem';

for (const [title, statements, expected] of [
  ['a service without ties', DB, 'on any node'],
  ['a service behind one that provides nothing', `${DB}; group g shop new`, 'on any node'],
  ['a service before its new address', `${DB}; primitive ip IPaddr2; group g new ip`, 'on any node'],
  ['a clone', `${DB}; clone c new`, 'on any node'],
  ['a route behind a new disk', `${DISK}; ${ROUTE}; group g disk new`, 'on any node'],
  ['a service on a mounted disk', `${DB}; group g mounted new`, 'on elm'],
  ['a service with a banned one', `${DB}; colocation c inf: new shop; location l shop -inf: ash`, 'on elm'],
  [
    'a service of an opt-in cluster',
    `${DB}; location l new 1: elm; property symmetric-cluster=false`,
    'on elm',
  ],
  ['a service on a new disk', `${DISK}; ${DB}; group g disk shop new`, 'nowhere'],
  ['a service on a disk that moves', `${DB}; group g mounted new; location l g -inf: elm`, 'nowhere'],
  ['a service with an optional order', `${DISK}; ${DB}; clone c disk; order o Optional: c new`, 'nowhere'],
  ['a route behind a new tunnel', `primitive vpn systemd:openvpn; ${ROUTE}; group g vpn new`, 'nowhere'],
  ['a service without parameters', 'primitive new mysql', 'nowhere'],
  ['nginx', 'primitive new nginx params port=80', 'nowhere'],
  ['a stopped service', `${DB} meta target-role=Stopped`, 'nowhere'],
  ['a promotable clone', `${DB}; clone c new meta promotable=true`, 'nowhere'],
  [
    'a service with parameters for its node',
    `${DB} params rule #uname eq elm datadir=/a; location l new 9: elm`,
    'nowhere',
  ],
  ['a service with a cibsecret', `${DB} params user="lrm://"`, 'nowhere'],
] as const)
  test(`the agent can judge ${title} ${expected}`, () => {
    const { cib } = startOnPaper(CLUSTER, now);
    const changed = applyChange(cib, { update: statements.replaceAll('; ', '\n') }, now);
    assert.deepEqual(changed.problems, []);
    const { primitives } = listAgentChanges({ cib, now }, changed.cib);
    const start = primitives.find(({ primitive }) => primitive.id === 'new')?.firstStart;
    assert.equal(
      start === undefined ? 'nowhere' : `on ${start.isPortable ? 'any node' : start.node}`,
      expected,
    );
  });
