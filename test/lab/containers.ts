/** podman on lab hosts, and an image with a daemon for remote nodes. The image is made of this machine's files. */
import { execFileSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Hosts } from './hosts.ts';
import { type DaemonKind, extractDaemon } from './remote-daemons.ts';

export const IMAGE = 'localhost/remote';

const SHELL_TOOLS = `true sh bash sleep cat rm touch ls mkdir basename dirname readlink date sed grep awk tr cut id uname env expr
  which logger ps flock setsid`;
const PACEMAKER_TOOLS = 'crm_attribute attrd_updater crm_node crm_mon crm_resource cibadmin crm_master';
/** Our daemon loads these at run time. */
const LOADED_LIBRARIES = '/usr/lib/*/libgnutls.so.30 /usr/lib/*/libqb.so.100 /usr/lib/*/libbz2.so.1';

/** Parameters: the new root folder, the files of the daemon's package, the programs, and the image file. */
const BUILD_IMAGE = `mkdir "$1" && cd "$1"
mkdir -p usr/bin usr/sbin usr/lib usr/lib64 etc/pacemaker etc/libqb run/resource-agents var/log var/lib/pacemaker/cores
mkdir -m 1777 tmp
for folder in bin sbin lib lib64; do ln -s usr/$folder $folder; done
ln -s ../run var/run
files="$(for name in $3; do command -v $name || true; done | grep ^/) /usr/bin/true $(ls ${LOADED_LIBRARIES})"
binaries=$(find "$2" -type f \\( -perm -u+x -o -name '*.node' \\))
libraries=$(ldd $files $binaries 2>/dev/null | sed -n 's|^\\s.*\\s\\(/[^ ]*\\) (0x.*|\\1|p; s|^\\s\\(/[^ ]*\\) (0x.*|\\1|p' | sort -u)
for file in $files $libraries; do install -D $file .$file; done
cp -a --parents /usr/lib/ocf /usr/share/pacemaker .
[ ! -e /etc/gnutls/config ] || cp --parents /etc/gnutls/config .
cp -a --remove-destination "$2/usr" .
install -D ${join(import.meta.dirname, 'exerciser/ExclusiveService')} usr/lib/ocf/resource.d/lab/ExclusiveService
grep -E '^(root|hacluster):' /etc/passwd >etc/passwd
grep -E '^(root|haclient):' /etc/group >etc/group
# In the network of the host, abstract sockets would collide with those of the cluster node.
touch etc/libqb/force-filesystem-sockets
tar -cf "$4" .`;

/** A lab host has no overlay of its own, and cannot delegate control groups. */
const SETTINGS = {
  '/etc/containers/storage.conf': `[storage]
driver = "vfs"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
`,
  '/etc/containers/containers.conf': `[containers]
cgroups = "disabled"
default_ulimits = []
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "crun"
[engine.runtimes]
crun = ["/usr/local/bin/crun"]
`,
  // crun refuses the hybrid layout of control groups, which the host's systemd needs.
  '/usr/local/bin/crun': `#!/bin/sh
exec /usr/bin/unshare --mount /bin/sh -c '/bin/umount /sys/fs/cgroup/unified 2>/dev/null; exec /usr/bin/crun "$@"' crun "$@"
`,
};

export const findContainerObstacle = (): string | undefined =>
  ['podman', 'crun'].every(name => existsSync(`/usr/bin/${name}`))
    ? undefined
    : 'podman and crun are not installed';

async function configurePodman(hosts: Hosts): Promise<void> {
  for (const [path, text] of Object.entries(SETTINGS)) await hosts.writeFile(path, text);
  await hosts.executeOnAll('chmod +x /usr/local/bin/crun');
}

/** Answers on the port 8081 with its variable TITLE, and with a file that only the image has. */
const WIKI = `import http.server, os, signal
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"{os.environ.get('TITLE')} in {open('/edition').read()}".encode())
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
http.server.HTTPServer(('', 8081), Page).serve_forever()
`;

/** Sets podman up on the hosts, with the image `localhost/wiki:1`. Its containers get Python from /usr of their host. */
export async function installWikiImage(hosts: Hosts): Promise<void> {
  await configurePodman(hosts);
  await hosts.writeFile('/root/image/wiki.py', WIKI);
  await hosts.executeOnAll(`set -e; cd /root/image
    sed -i '/^.containers/a volumes = ["/usr:/usr:ro"]' /etc/containers/containers.conf
    for folder in bin lib lib64; do ln -s usr/$folder; done
    printf 'the container' >edition
    tar -c . | podman import -q --change 'CMD ["/usr/bin/python3", "/wiki.py"]' - localhost/wiki:1`);
}

/** Sets podman up on the hosts, with `IMAGE`. A bundle of it needs `network=host` and a `control-port`. */
export async function installContainers(hosts: Hosts, kind: DaemonKind, names = hosts.names): Promise<void> {
  const root = join(hosts.sharedFolder, 'image');
  const file = `${root}.tar`;
  const programs = kind === 'debian' ? `${SHELL_TOOLS} ${PACEMAKER_TOOLS}` : SHELL_TOOLS;
  execFileSync('sh', ['-ec', BUILD_IMAGE, 'sh', root, extractDaemon(hosts, kind), programs, file]);
  rmSync(root, { recursive: true });
  await configurePodman(hosts);
  const command = `podman import -q --change ENV=PATH=/usr/sbin:/usr/bin ${file} ${IMAGE}`;
  for (const name of names) await hosts.execute(name, command);
}
