/**
 * The guide's quadlet, and the look for an image, with the real podman. Quadlets need podman 4.4. `PODMAN_PREFIX` names the folder of
 * such a release, as from `micromamba create -p FOLDER -c conda-forge podman crun`.
 */
import assert from 'node:assert/strict';
import { Cluster } from './cluster.ts';
import { installWikiImage } from './containers.ts';
import { waitUntil } from './hosts.ts';
import { buildPresentPackage, testOnHosts } from './lab-test.ts';
import { readParts } from './manual.ts';

const PREFIX = process.env.PODMAN_PREFIX ?? '/usr';
const GENERATOR = `${PREFIX}/libexec/podman/quadlet`;
const QUADLET = '/etc/containers/systemd/wiki.container';

/** A lab host cannot delegate control groups. A podman in another folder would read the settings there. */
const INSTALL_GENERATOR = `set -e; mkdir -p /etc/systemd/system-generators ${QUADLET}.d
printf '#!/bin/sh\\nPODMAN=/usr/local/bin/podman exec ${GENERATOR} "$@"\\n' >/etc/systemd/system-generators/podman-system-generator
chmod 755 /etc/systemd/system-generators/podman-system-generator
printf '[Container]\\nCgroupsMode=disabled\\n' >${QUADLET}.d/lab.conf
cat >/usr/local/bin/podman <<'END'
#!/bin/sh
CONTAINERS_CONF=/etc/containers/containers.conf CONTAINERS_STORAGE_CONF=/etc/containers/storage.conf exec ${PREFIX}/bin/podman "$@"
END
chmod 755 /usr/local/bin/podman`;

testOnHosts(
  'a container as a unit',
  2,
  async (hosts, context) => {
    const run = (command: string): Promise<string> => hosts.execute('node1', `exec 2>&1; ${command}`);
    const cluster = new Cluster(hosts);
    const waitForWiki = (host: string): Promise<void> =>
      waitUntil(`the wiki answers on ${host}`, async () => {
        return (await run(`curl -s http://${host}:8081/ || true`)) === 'Handbook in the container';
      });

    await hosts.allowSsh();
    await hosts.executeOnAll(`${INSTALL_GENERATOR}; dpkg -i ${buildPresentPackage(hosts)}`);
    await installWikiImage(hosts);
    await hosts.executeOnAll(`sed -i 's,/usr/bin/crun,${PREFIX}/bin/crun,' /usr/local/bin/crun`);
    await run('podman run --rm --network host localhost/wiki:1 /usr/bin/true');
    await run('crm cluster init -y -N node2; crm_attribute -n load-threshold -v 10000%');
    await cluster.enableFencing();
    const [install, create] = readParts('operating/own-application.md#run-a-container', hosts.names);
    await hosts.executeOnAll(install.commands.join('\n'));

    await context.test('a quadlet that starts at boot is refused with a remedy that works', async () => {
      await hosts.execute(
        'node2',
        `printf '[Install]\\nWantedBy=multi-user.target\\n' >>${QUADLET}; systemctl daemon-reload`,
      );
      const output = await run(`! ${create.commands.join('\n')}`);
      assert.ok(output.includes(`delete the section [Install] of ${QUADLET}`), output);
      assert.doesNotMatch(output, /systemctl disable/);
      await hosts.execute('node2', `sed -i '/Install/,$d' ${QUADLET}; systemctl daemon-reload`);
    });

    await context.test('it gets its variable, moves, and is restarted after a crash', async () => {
      assert.doesNotMatch(await run(`${create.commands.join('\n')}; crm_resource --wait`), /WARNING/);
      const first = await cluster.findNodeOf('wiki-unit');
      const second = first === 'node1' ? 'node2' : 'node1';
      await waitForWiki(first);
      assert.doesNotMatch(await run('crm cluster health'), /WARNING/);

      await run('crm resource switchover wiki');
      await waitForWiki(second);
      assert.equal(await hosts.execute(first, 'podman ps -aq'), '');

      await hosts.execute(second, 'podman kill systemd-wiki');
      await waitForWiki(second);
      assert.match(await cluster.readStatus(), /<failure op_key="wiki-unit_monitor/);
    });

    await context.test('the health names a host that lacks the image of the agent podman', async () => {
      await hosts.execute('node1', 'podman tag localhost/wiki:1 localhost/notes:1');
      await run(
        'crm --force configure primitive notes podman image=localhost/notes:1 meta target-role=Stopped',
      );
      const findings = (await run('crm cluster health || true')).match(/^.*lacks the image.*/gm);
      assert.match(String(findings), /^[^,]*node2.*podman lacks the image localhost\/notes:1[^,]*$/);
    });
    assert.deepEqual(hosts.readFencedHosts(), []);
  },
  [GENERATOR, '/usr/bin/crun', '/usr/bin/python3'],
);
