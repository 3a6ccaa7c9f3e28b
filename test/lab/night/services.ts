/** The cluster of docs/start/three-servers.md, with a shop and a database beside its web site. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADDRESS, defineMount, formatPrimitive, MARIADB, type Service } from '../matrix/services.ts';

export const NODES = ['node1', 'node2', 'node3'];
export const ADD_NAME = 'echo 10.77.0.4 payments >>/etc/hosts';
/** A folder that all hosts share stands for a file server. */
export const EXPORT = '/matrix/export';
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

/** The boards have a shorter interval than in the guide, so that a short fault meets a monitor. */
export const CONFIGURATION = `${NODES.map(node => `primitive fence-${node} stonith:fence_board params plug=${node} pcmk_host_list=${node} op monitor interval=10s`).join('\n')}
primitive address ocf:heartbeat:IPaddr2 params ip=${ADDRESS} meta verify-stop=true op monitor interval=10s
${formatPrimitive(WEB)}
group site address web
primitive share ocf:heartbeat:Filesystem params device=${EXPORT} directory=/srv/share fstype=none options=bind op monitor interval=10s
${formatPrimitive(SHOP)} meta migration-threshold=${SHOP_THRESHOLD}
group store share shop meta verify-stop=true
${formatPrimitive({ id: 'disk', definition: defineMount('mariadb'), intervalSeconds: 10 })}
${formatPrimitive(DATABASE)}
group database disk mariadb meta verify-stop=true`;
