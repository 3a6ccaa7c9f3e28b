/** The check of a spare node, whose scripts run on the files of a folder. */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { settle } from '../../../src/core/rehearsal/settle.ts';
import { checkNodes } from '../../../src/crmsh/commands/node-checks.ts';
import { load, startOnPaper } from '../clusters/paper-cluster.ts';
import { needsLinux } from './needs-linux.ts';
import { answerProbes, NEW_HOST } from './probe-outputs.ts';
import { SimulatedHosts } from './simulated-hosts.ts';
import { createTestFolder } from './test-folder.ts';
import { createTestSession } from './test-session.ts';
import { formatUnitReply } from './unit-replies.ts';

export const OPTIONS = { skip: needsLinux };
export const AGENT = 'ocf/resource.d/site/shop';
const FILES = `mkdir -p bin ocf/resource.d/site ocf/resource.d/heartbeat
script() { printf '#!/bin/sh\\n%s\\n' "$2" >$1; chmod +x $1; }
script ${AGENT} "echo \\$1 >>$PWD/calls; echo '<resource-agent/>'"
for name in Filesystem IPaddr2 ZFS drbd mysql LVM-activate nfsserver exportfs; do ln -s ../site/shop ocf/resource.d/heartbeat/$name; done
script bin/busctl "case \\"\\$*\\" in *ListUnitsByNames*) cat $PWD/states ;; *) cat $PWD/unit.json ;; esac"; script bin/drbdadm :
echo OCF_ROOT=$PWD/ocf >pacemaker; : >unit
unit() { printf '%s\\n' "$@" >>unit; }
starts() { unit "ExecStart$2Ex=$1"; }`;

/** The check does not compare files in /tmp, so these folders stand for those of the same name in the folder of a node. */
const COMPARED = '/(?:srv|etc|var/lib)/(?:shop|nginx|haproxy)';

/**
 * The services run on node1. The real questions go to node2, whose files `setup` creates in the folder `@`. With `drift`, node1 gets a
 * copy of them before that script runs, and is checked, too.
 */
export function createCluster(
  context,
  configuration,
  setup,
  { duringPause = '', change = '', outputs = {}, drift = undefined } = {},
) {
  const root = createTestFolder(context);
  const env = { PATH: `${root}/bin:${process.env.PATH}` };
  const run = (script, input = '') =>
    spawnSync('sh', ['-c', script], { cwd: root, env, input, encoding: 'utf8' });
  run(`${FILES}\n${setup.replaceAll('@', root)}`);
  writeFileSync(`${root}/unit.json`, formatUnitReply(`Id=shop.service\n${readFileSync(`${root}/unit`)}`));
  const roots = { node1: drift === undefined ? undefined : createTestFolder(context), node2: root };
  if (drift !== undefined) run(`cp -a . ${roots.node1}\n${drift}`);
  const start = text =>
    startOnPaper(
      `node 1: node1\nnode 2: node2\nproperty stonith-enabled=false cluster-infrastructure=corosync\nlocation home /.*/ 1: node1\n${text.replaceAll('@', root)}`,
      Date.now(),
    );
  const status = start(configuration);
  const hosts = new SimulatedHosts('node1', (host, { script, input, operation: { probes } }) => {
    const empty = Object.fromEntries(probes?.map(name => [name, '']) ?? []);
    if (probes)
      return answerProbes(probes, {
        ...empty,
        ...NEW_HOST,
        account: '0',
        units: 'enabled corosync\nenabled pacemaker',
        ...outputs,
      });
    const folder = roots[host];
    if (folder === undefined) return '';
    const questions = input
      .replace(
        /\/etc\/(?:corosync|default)|\/var\/lib\/pacemaker\/lrm|\/run\/systemd\/system|\/proc\/sys\/net\/ipv4\/conf/g,
        folder,
      )
      .replaceAll('/proc/self/mounts', existsSync(`${folder}/mounts`) ? `${folder}/mounts` : '$&')
      .replace(new RegExp(COMPARED, 'g'), `${folder}$&`);
    const { stdout } = run(setup.includes('sleep') ? script.replace("'20'", '0.5') : script, questions);
    return stdout.replace(new RegExp(`${folder}(?=${COMPARED})`, 'g'), '');
  });
  hosts.files.set(
    'node1:/etc/corosync/corosync.conf',
    'nodelist {\nnode {\nname: node1\n}\nnode {\nname: node2\n}\n}\n',
  );
  const cib =
    change === '' ? status.cib : settle({ cib: load(status.cib, change), now: Date.now() }).status.cib;
  const writes = [];
  const request = async ({ kind, input }) => {
    if (input !== undefined) writes.push(input);
    return kind === 'cib' ? { ok: true, output: cib, provisional: input && 'no quorum' } : { ok: false };
  };
  const { session, takeErrors } = createTestSession(hosts.runCommand, {
    clock: { sleep: async () => duringPause && run(duringPause) },
    connect: async () => ({ request }),
  });
  const read = () => takeErrors().replaceAll(root, '@');
  const check = () =>
    checkNodes(session, status, drift === undefined ? [SPARE] : [{ name: 'node1' }, SPARE]).then(read);
  const store = () => check().then(() => JSON.stringify(writes));
  return { store, root, run, session, hosts, writes, start, status, read, check };
}

export const SPARE = { name: 'node2', host: 'node2' };
export const OCF = 'primitive shop ocf:site:shop';
export const UNIT = 'primitive shop systemd:shop';
export const MOUNT = 'primitive files Filesystem directory=@/data';
export const STORED = `${MOUNT} device=tmpfs\n${UNIT}\ngroup site files shop`;
export const VIP = 'primitive vip IPaddr2 ip=10.0.0.9';
export const NONE = /^$/;

export function testFindings(cases) {
  for (const [title, configuration, setup, expected, options] of cases)
    test(`the check ${expected === NONE ? 'accepts' : 'finds'} ${title}`, OPTIONS, async context =>
      assert.match(await createCluster(context, configuration, setup, options).check(), expected),
    );
}
