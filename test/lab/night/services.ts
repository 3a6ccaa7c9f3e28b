/** The cluster of docs/start/three-servers.md, with a shop, a database, an archive and a route beside its web site. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADDRESS, defineMount, formatPrimitive, MARIADB, type Service } from '../matrix/services.ts';
import type { Site } from '../matrix/site.ts';

export const NODES = ['node1', 'node2', 'node3'];
export const ADD_NAME = 'echo 10.77.0.4 payments >>/etc/hosts';
/** A folder that all hosts share stands for a file server. */
export const EXPORT = '/matrix/export';
export const ARCHIVE_DISK = '/var/lib/archive.disk';
/** The network behind a tunnel. */
export const PARTNER = '10.77.8.0/24';
export const SHOP_THRESHOLD = 2;

export const WEB: Service = {
  id: 'web',
  definition: 'ocf:heartbeat:nginx',
  intervalSeconds: 10,
  sign: 'nginx',
  hasWorkers: true,
  client: `http ${ADDRESS} 80`,
  files: {
    '/etc/nginx/conf.d/payments.conf': 'upstream checkout { server payments; }\n',
    '/usr/sbin/fence_board': readFileSync(join(import.meta.dirname, 'fence_board'), 'utf8'),
  },
  removeCopy: 'pkill -KILL -x nginx',
  faults: {},
};

export const SHOP: Service = {
  id: 'shop',
  definition: 'systemd:shop',
  intervalSeconds: 10,
  sign: 'unit',
  client: 'http HOST 8001',
  files: {
    '/etc/systemd/system/shop.service': `[Service]
ExecStartPre=getent hosts payments
ExecStartPre=cat /srv/share/catalogue
ExecStart=/matrix/unit 8001 ${EXPORT}.down
Restart=always
RestartSec=5
`,
  },
  create: `cp /matrix/shop.py /matrix/unit; mkdir ${EXPORT}; touch ${EXPORT}/catalogue`,
  removeCopy: 'pkill -KILL -x unit',
  faults: {},
};

export const DATABASE: Service = { ...MARIADB, intervalSeconds: 10, disk: 'managed' };
export const SERVICES = [WEB, SHOP, DATABASE];

const TUNNEL = `[Unit]
ConditionPathExists=!/matrix/tunnel.down
Before=corosync.service
[Service]
Type=oneshot
ExecStart=-ip link add vpn0 up type bridge
[Install]
WantedBy=multi-user.target
`;

export async function prepareHosts(site: Site): Promise<void> {
  await site.nodes.writeFile('/etc/systemd/system/tunnel.service', TUNNEL);
  await site.prepare(SERVICES);
  await site.hosts.addSharedDisk(ARCHIVE_DISK);
  await site.hosts.execute('node1', `mkfs.ext4 -q -b 1024 ${ARCHIVE_DISK}`);
  await site.nodes.executeOnAll(`${ADD_NAME}; mkdir /srv/share /srv/archive; hostname >/var/www/html/index.html
    systemctl enable --now tunnel`);
}

/**
 * The boards have a shorter interval than in the guide, so that a short fault meets a monitor. The default of `self-heal` covers no
 * file system: the shop and the database have a setting of their own, and the archive has none.
 */
export const CONFIGURATION = `${NODES.map(node => `primitive fence-${node} stonith:fence_board params plug=${node} pcmk_host_list=${node} op monitor interval=10s`).join('\n')}
primitive address ocf:heartbeat:IPaddr2 params ip=${ADDRESS} meta verify-stop=true op monitor interval=10s
${formatPrimitive(WEB)}
group site address web
primitive share ocf:heartbeat:Filesystem params device=${EXPORT} directory=/srv/share fstype=none options=bind op monitor interval=10s
${formatPrimitive(SHOP)} meta migration-threshold=${SHOP_THRESHOLD}
group store share shop meta verify-stop=true self-heal=true
${formatPrimitive({ id: 'disk', definition: defineMount('mariadb'), intervalSeconds: 10 })}
${formatPrimitive(DATABASE)}
group database disk mariadb meta verify-stop=true self-heal=true
${formatPrimitive({ id: 'archive', definition: defineMount('archive'), intervalSeconds: 10 })}
primitive route ocf:heartbeat:Route params destination=${PARTNER} device=vpn0 family=ip4 op monitor interval=10s`;
