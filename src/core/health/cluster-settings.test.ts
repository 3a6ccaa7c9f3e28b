import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startOnPaper } from '../../../test/support/clusters/paper-cluster.ts';
import { createOverview } from './overview.ts';

const DISK = 'primitive disk ocf:heartbeat:Filesystem params device=/dev/sdb directory=/srv fstype=xfs';
const COPY = 'primitive copy ocf:pacemaker:Stateful';

for (const [content, resources, warns] of [
  ['an address', 'primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1', false],
  ['a plain clone', `${COPY}\nclone copies copy`, false],
  ['a file system in a group', `${DISK}\ngroup shop disk`, true],
  ['a mount unit', 'primitive disk systemd:srv.mount', true],
  ['a primary', `${COPY}\nclone db copy meta promotable=true`, true],
  [
    'a primary in a bundle',
    `${COPY}\nbundle db docker image=db promoted-max=1 network control-port=3121 primitive copy`,
    true,
  ],
])
  test(`disabled fencing gives ${warns ? 'a' : 'no'} warning in a cluster with ${content}`, () => {
    const status = startOnPaper(`node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\n${resources}`, 0);
    const problem = createOverview(status).problems.find(({ kind }) => kind === 'fencing-disabled');
    assert.equal(problem.warns, warns);
  });
