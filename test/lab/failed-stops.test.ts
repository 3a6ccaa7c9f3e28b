/** Stops whose agent cannot run, and units whose stop command fails, on a cluster node and on a remote node. */
import assert from 'node:assert/strict';
import { testWithRemotes } from './remote-cluster.ts';

const AGENTS = '/usr/lib/ocf/resource.d/lab';
const AGENT = `#!/bin/sh
[ "$OCF_RESKEY_fake" != lrm:// ] || exit 6
exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"
`;
const SECRETS = '/var/lib/pacemaker/lrm/secrets';
const DAMAGES = {
  missing: `rm ${AGENTS}/missing`,
  denied: `chmod -x ${AGENTS}/denied`,
  interpreter: `sed -i '1c#!/bin/gone' ${AGENTS}/interpreter`,
  env: `sed -i '1c#!/usr/bin/env gone' ${AGENTS}/env`,
  secret: `rm -r ${SECRETS}/secret-*`,
};
const mount = (name: string) => `ExecStartPre=mount -t tmpfs ${name} /srv/${name}`;
const LEAVING_UNITS = {
  busy: `${mount('busy')}\nExecStopPost=sh -c 'cd /srv/busy; umount /srv/busy'`,
  'hanging-stop': `${mount('hanging-stop')}\nExecStop=sleep 100\nTimeoutStopSec=2`,
  // The reload deletes the result of the first command.
  reloaded: `${mount('reloaded')}\nExecStop=false\nExecStopPost=systemctl daemon-reload`,
};
const SLOPPY_UNITS = {
  tidy: `${mount('tidy')}\nExecStop=false\nExecStopPost=umount /srv/tidy`,
  older: 'ExecStartPre=ls /srv/older\nExecStop=rmdir /srv/older',
};
const UNITS = { ...LEAVING_UNITS, ...SLOPPY_UNITS };
const HOSTS = ['node1', 'node2'];

/** A failed stop blocks the resource, so that one cluster shows all of them. */
const formatServices = (name: string, definition: string) =>
  HOSTS.map(
    host => `primitive ${name}-${host} ${definition} op stop timeout=15s interval=0 on-fail=block
location ${name}-${host}-location ${name}-${host} resource-discovery=exclusive inf: ${host}`,
  ).join('\n');

const listFailures = (names: object, operation: string) =>
  Object.keys(names)
    .flatMap(name => HOSTS.map(host => `${name}-${host}_${operation}_0 ${host}`))
    .sort();

testWithRemotes('failed stops', { kind: 'ours', members: 1, remotes: 1 }, async (cluster, context) => {
  const { hosts } = cluster;
  const setRole = async (role: string) => {
    await cluster.run(`crm_attribute -t rsc_defaults -n target-role -v ${role}`);
    await cluster.settle();
  };
  const readFailedStops = async () => (await cluster.readFailures()).filter(key => /_stop_/.test(key)).sort();
  for (const name of Object.keys(DAMAGES)) await hosts.writeFile(`${AGENTS}/${name}`, AGENT);
  for (const [name, text] of Object.entries(UNITS))
    await hosts.writeFile(
      `/etc/systemd/system/${name}.service`,
      `[Service]\nExecStart=sleep infinity\n${text}\n`,
    );
  await hosts.executeOnAll(`chmod +x ${AGENTS}/*; cd /srv; mkdir ${Object.keys(UNITS).join(' ')}; mount -t tmpfs older older
    folder=${SECRETS}/secret-$(uname -n); mkdir -p $folder; cd $folder; echo word >fake; printf word | md5sum | cut -c-32 >fake.sign`);
  const agents = Object.keys(DAMAGES).map(name =>
    formatServices(name, `ocf:lab:${name} params fake=${name === 'secret' ? 'lrm://' : 'word'}`),
  );
  const units = Object.keys(UNITS).map(name => formatServices(name, `systemd:${name} meta verify-stop=true`));
  await cluster.configure(`rsc_defaults target-role=Stopped
primitive node2 ocf:pacemaker:remote meta target-role=Started op monitor interval=30s
${[...agents, ...units].join('\n')}`);
  await cluster.waitForNodes('node2');
  await cluster.settle();

  await cluster.check(context, 'no stop fails after a start that executed nothing', async () => {
    await hosts.executeOnAll(Object.values(DAMAGES).join(' && '));
    await setRole('Started');
    assert.deepEqual((await cluster.readFailures()).toSorted(), listFailures(DAMAGES, 'start'));
    assert.match(await cluster.run('crm history story'), /env-node2 stopped .*: no stop was needed/);
  });

  await cluster.check(context, 'a failed stop command fails the stop only if it leaves a mount', async () => {
    await setRole('Stopped');
    assert.deepEqual(await readFailedStops(), listFailures(LEAVING_UNITS, 'stop'));
    const story = await cluster.run('crm history story');
    for (const host of HOSTS) {
      assert.match(story, new RegExp(`older-${host} stopped .*stop command`));
      assert.match(story, new RegExp(`stop of busy-${host} .*has left mount /srv/busy`));
    }
  });

  await cluster.check(context, 'after a cleanup, a mount and an unknown state fail the stop', async () => {
    await hosts.executeOnAll('systemctl reset-failed; umount /srv/hanging-stop /srv/reloaded');
    await cluster.run('crm_resource --cleanup');
    await cluster.settle();
    const { denied, env } = DAMAGES;
    assert.deepEqual(await readFailedStops(), listFailures({ busy: UNITS.busy, denied, env }, 'stop'));
  });
});
