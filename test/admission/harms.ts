/**
 * The rows of the table: each cause of a refusal, with a cluster of the nodes a, b and c that is one step before it.
 *
 * | field | meaning |
 * | --- | --- |
 * | `present` | the statements of the cluster, besides its nodes and the fence device `power` |
 * | `added`, `deleted` | the change that does the harm. Each general column makes it. |
 * | `except` | the general columns that cannot make it, or to which the refusal does not apply |
 * | `lines` | the further columns that reach the harm |
 * | `settings` | those of the simulated hosts |
 * | `arrange` | changes the cluster before the first command |
 * | `rewrite` | changes the replies of the daemons, for the facts that no simulated host has |
 */
import { performCall } from '../../src/core/cib/perform-call.ts';
import { fillNamedTemplate } from '../../src/core/crm-language/recipes/templates.ts';
import { encodeTaskAnswer } from '../../src/core/messages/node-tasks.ts';
import { element } from '../../src/core/xml/element.ts';
import { NARROW } from './columns.ts';

const MONITOR = 'op monitor interval=10s';
const define = (id, more = '') => `primitive ${id} ocf:pacemaker:Dummy ${more} ${MONITOR}`;
const defineDisk = (id, device = '/dev/disk/by-id/data') =>
  `primitive ${id} ocf:heartbeat:Filesystem params device=${device} directory=/srv/${id} fstype=xfs ${MONITOR}`;
const defineAddress = (id, ip) => `primitive ${id} ocf:heartbeat:IPaddr2 params ip=${ip} ${MONITOR}`;
const definePair = (id, agent) =>
  `primitive ${id}-server ${agent} op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted
clone ${id} ${id}-server meta promotable=true notify=true`;

const UNIT = `primitive app systemd:app ${MONITOR}`;
const TIED_UNIT = `${defineDisk('files')}; ${UNIT}; colocation tie inf: app files`;

const ADVISED_STOP = '<op id="web-stop-advised-timeout-100s" name="stop" interval="0" timeout="100s"/>';

const SERVICES = `node 3: c attributes standby=on maintenance=true utilization memory=4096
${define('web', 'params fake=one')}; ${define('mail')}; ${define('desk')}; group office desk
${define('hasty', 'meta target-role=Stopped is-managed=false op start timeout=1s trace_ra=1')}
${definePair('pair', 'ocf:pacemaker:Stateful')}; ${definePair('shop', 'ocf:pacemaker:PostgreSQL')}
${define('copy')}; clone copies copy meta clone-max=1
location cli-ban-mail-on-c mail -inf: c
xml <alert id="pager" path="/bin/true"><recipient id="pager-log" value="/var/log/pager"/></alert>
${define('local', 'meta target-role=Stopped')}
role reader read xpath:/cib
role token-old description="view until 2099-01-01T00:00:00Z from anywhere sha256:0" read xpath:/cib`;

/** A file leaves the notes and constraints of agents alone. */
const FILE_READERS = [
  'apply',
  'cluster restore',
  'configure commit',
  'configure load',
  'POST /apply',
  '--token',
];
/** An undo leaves the constraints of agents and procedures alone. */
const UNDOS = ['configure undo', 'POST /changes/{id}/undo'];

/** The columns that add one statement. */
const adding = statement => ({
  added: statement,
  lines: {
    [`configure ${statement.split(' ')[0]}`]: `configure ${statement}`,
    'PATCH /configuration': `PATCH configuration ${statement}`,
  },
});

const withLines = (row, lines) => ({ ...row, lines: { ...row.lines, ...lines } });

function showPreviousRelease(_, reply) {
  if (reply.output?.name !== 'cib') return reply;

  const input = element('node_state', { id: 3, incarnation: 'boot/1f/6' });
  const { cib = reply.output } = performCall(
    reply.output,
    { operation: 'modify', section: 'status', input },
    { validate: () => [] },
  );
  return { ...reply, output: cib };
}

const answerInspections =
  answer =>
  ({ kind }, reply) =>
    kind === 'inspect' ? answer : reply;

const reportOnHosts = report =>
  answerInspections({ ok: true, output: encodeTaskAnswer({ kind: 'inspected', harms: [], ...report }) });

const SLOW_UNIT = { type: 'app', start: 90, stop: 300, stopSteps: 1, killsProcesses: true };

const MISSING_UNITS = ['app', 'shop-unit'].map(resource => ({
  resource,
  kind: 'missing-unit',
  text: 'app.service is not installed',
}));

const NEW_UNIT = withLines(
  { present: define('web'), ...adding(UNIT) },
  { 'script run': 'script run application id=app unit=app ip=192.0.2.9' },
);

const OF_CONFIGURATION = {
  'taken-address': withLines(
    {
      present: `${defineAddress('front', '192.0.2.9')}; ${defineAddress('back', '192.0.2.8')}`,
      ...adding(defineAddress('second', '192.0.2.9')),
      sentence: /192\.0\.2\.9 is also the address of front/,
    },
    {
      'configure set': 'configure set back.ip 192.0.2.9',
      'resource param': 'resource param back set ip 192.0.2.9',
      'script run': 'script run virtual-ip id=second ip=192.0.2.9',
      'template apply':
        'configure template new second virtual-ip params ip=192.0.2.9\nconfigure template apply second',
    },
  ),
  'taken-unit': withLines(
    {
      present: UNIT,
      ...adding(UNIT.replace('app', 'second')),
      sentence: /the resource app has the unit app already/,
    },
    { 'script run': 'script run application id=second unit=app ip=192.0.2.9' },
  ),
  'taken-disk': withLines(
    {
      present: `${defineDisk('files')}; ${defineDisk('logs', '/dev/disk/by-id/logs')}`,
      ...adding(defineDisk('second')),
      sentence: /mounts \/dev\/disk\/by-id\/data already/,
    },
    { 'resource param': 'resource param logs set device /dev/disk/by-id/data' },
  ),
  'unstable-disk-name': withLines(
    {
      present: defineDisk('files'),
      ...adding(defineDisk('second', '/dev/sdb')),
      sentence: /\/dev\/sdb can be another disk/,
    },
    {
      'configure set': 'configure set files.device /dev/sdb',
      'resource param': 'resource param files set device /dev/sdb',
      'script run': 'script run filesystem id=second device=/dev/sdb directory=/opt fstype=xfs',
    },
  ),
  'healed-data': {
    present: TIED_UNIT,
    added: UNIT.replace(' op ', ' meta self-heal=true op '),
    sentence: /app: with self-heal=true, it can start while you repair the data on files/,
    lines: { 'resource meta': 'resource meta app set self-heal true' },
  },
  'watched-primary': {
    present: definePair('db', 'ocf:heartbeat:pgsql'),
    added: fillNamedTemplate('carrier', { id: 'cable', ip: '192.0.2.9', resource: 'db' }).text,
    sentence: /it would outweigh the scores by which the agent of db chooses/,
    lines: { 'script run': 'script run carrier id=cable ip=192.0.2.9 resource=db' },
  },
  'swapped-agent': {
    present: definePair('cache', 'ocf:heartbeat:redis'),
    added: definePair('cache', 'ocf:pacemaker:Redis').split('\n')[0],
    sentence: /"crm script run redis id=cache" changes the agent safely/,
  },
  'unwrapped-server': {
    present: `${definePair('shop', 'ocf:pacemaker:PostgreSQL')} target-role=Stopped`,
    deleted: ['shop'],
    added: definePair('shop', 'ocf:pacemaker:PostgreSQL').split('\n')[0],
    sentence: /shop-server would stay outside its clone.*"crm service remove shop"/,
    lines: {
      'configure delete': 'configure delete shop',
      'POST /resources/{id}/delete': 'POST resources/shop/delete',
    },
  },
  'unread-parameter': {
    present: UNIT,
    added: UNIT.replace(' op ', ' params DB_LOGIN="lrm://" op '),
    sentence: /app: its program would never get the parameter DB_LOGIN; name it env-DB_LOGIN/,
    lines: { 'resource secret': 'resource secret app set DB_LOGIN sesame' },
  },
  'last-fencing': {
    present: define('web'),
    deleted: ['power'],
    sentence: /this removes the last fencing \(power\)/,
    lines: {
      'configure delete': 'configure delete --force power',
      'configure erase': 'configure erase',
      'POST /resources/{id}/delete': 'POST resources/power/delete',
    },
  },
  'watchdog-with-disks': {
    present: 'primitive pill stonith:fence_sbd',
    settings: { watchdogs: true },
    except: ['cluster restore'],
    ...adding('property fencing-watchdog-timeout=30s'),
    sentence: /with fencing-watchdog-timeout and the disks of sbd/,
  },
  'untied-writer': {
    present: `${TIED_UNIT}; ${defineDisk('logs', '/dev/disk/by-id/logs')}; ${define('web')}; group site logs web`,
    deleted: ['tie'],
    sentence: /would no longer tie (?:app|web) to the storage/,
    lines: {
      'configure delete': 'configure delete tie',
      'configure modgroup': 'configure modgroup site remove logs',
      'POST /resources/{id}/delete': 'POST resources/tie/delete',
    },
  },
  'outdated-replica': {
    present: `${definePair('db', 'ocf:linbit:drbd')}
location drbd-fence-by-handler-r0-db db rule $role=Promoted -inf: #uname ne a`,
    deleted: ['drbd-fence-by-handler-r0-db'],
    except: [...FILE_READERS, ...UNDOS],
    sentence: /outdated DRBD replica/,
    lines: {
      'configure delete': 'configure delete drbd-fence-by-handler-r0-db',
      'POST /resources/{id}/delete': 'POST resources/drbd-fence-by-handler-r0-db/delete',
    },
  },
  'deleted-deployment': {
    present: `${define('web')}; ${define('mail')}; location cli-deploy-web.hold-c web -inf: c`,
    deleted: ['web', 'cli-deploy-web.hold-c'],
    except: UNDOS,
    sentence: /web: its hosts can have different releases/,
    lines: {
      'configure delete': 'configure delete --force web',
      'configure rename': 'configure rename web site',
      'service remove': 'service remove web',
      'POST /resources/{id}/delete': 'POST resources/web/delete',
      'POST /services/{id}/remove': 'POST services/web/remove',
    },
  },
  'slow-handover': {
    present: `xml <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"><operations>${ADVISED_STOP}</operations></primitive>`,
    ...adding('rsc_ticket here site: web'),
    sentence: /web could run at two sites/,
  },
};

const DATABASE = `node 1: a attributes master-shop-server=1000; node 2: b attributes master-shop-server=100
${definePair('shop', 'ocf:pacemaker:PostgreSQL')}`;

/** As the agent of the primary on a. */
const publish = (name, value) => cluster => {
  cluster.request(cluster.node('a'), { kind: 'attribute', operation: 'update', name, value });
  cluster.run(5000);
};

const MOVED_PRIMARY = withLines(
  { present: DATABASE, ...adding('location away shop role=Promoted -inf: a') },
  {
    'node fence': 'node fence a',
    'node standby': 'node standby a',
    'resource ban': 'resource ban shop a',
    'resource move': 'resource move shop b',
    'resource restart': 'resource restart shop a',
    'POST /nodes/{name}/fence': 'POST nodes/a/fence',
    'POST /nodes/{name}/standby': 'POST nodes/a/standby',
    'POST /resources/{id}/ban': 'POST resources/shop/ban?node=a',
    'POST /resources/{id}/move': 'POST resources/shop/move?node=b&role=Promoted',
    'POST /resources/{id}/restart': 'POST resources/shop/restart?node=a',
  },
);

const OF_STATUS = {
  'no-quorum': {
    present: SERVICES,
    added: define('news'),
    arrange: cluster => {
      for (const name of 'bc') cluster.destroy(name);
      cluster.run(60_000);
    },
    sentence: /this partition has no quorum, so the change can be dropped/,
    lines: NARROW,
  },
  'misread-change': {
    present: define('web'),
    ...adding('primitive cache ocf:pacemaker:Redis'),
    rewrite: showPreviousRelease,
    sentence: /the release on c lacks the agent ocf:pacemaker:Redis/,
  },
  // The drill, the roll and the shell's drain need ssh. `src/planning/procedures/move-findings.test.ts` has them.
  'left-slot': {
    ...MOVED_PRIMARY,
    arrange: publish('shop-server-wal-slots', 'held: feed'),
    sentence: /the logical slot feed of shop would stay behind on a.*--may-lose feed/,
    lines: {
      ...MOVED_PRIMARY.lines,
      'resource switchover': 'resource switchover shop b',
      'POST /nodes/{name}/drain': 'POST nodes/a/drain',
      'POST /resources/{id}/switchover': 'POST resources/shop/switchover?node=b',
    },
  },
  // A procedure first waits a minute for the copy.
  'uncopied-slot': {
    ...MOVED_PRIMARY,
    arrange: publish('shop-server-wal-slots', 'held: feed (copies on: -)'),
    sentence: /has no copy of it yet.*--may-lose feed/,
  },
  'restarted-tables': {
    present: DATABASE,
    added: definePair('shop', 'ocf:pacemaker:PostgreSQL params pgdata=/new'),
    arrange: publish('shop-server-report', '{"mayHaveUnloggedRows":true}'),
    sentence: /empties the unlogged tables.*--may-empty/,
    lines: {
      'resource param': 'resource param shop-server set pgdata /new',
      'resource restart': 'resource restart shop',
      'POST /resources/{id}/restart': 'POST resources/shop/restart',
    },
  },
  'confirmed-member': {
    present: define('web'),
    sentence: /b is a member of the cluster, so it is not off/,
    lines: { 'node clearstate': 'node clearstate b', 'POST /nodes/{name}/confirm': 'POST nodes/b/confirm' },
  },
};

const OF_HOSTS = {
  'host-harm': {
    ...NEW_UNIT,
    rewrite: reportOnHosts({ harms: [{ resource: 'app', text: 'app.service is enabled' }] }),
    sentence: /a, b, c: app\.service is enabled/,
  },
  'silent-host': {
    ...NEW_UNIT,
    except: ['cluster restore'],
    rewrite: answerInspections({ ok: false, refusal: 'timeout', message: 'no answer' }),
    sentence: /the check for app\S* has no result \(no answer\)/,
  },
  'short-untyped-stop': {
    present: define('web'),
    added: UNIT,
    deleted: ['op-options'],
    rewrite: reportOnHosts({ tests: { limits: [SLOW_UNIT], advice: [], results: [] } }),
    sentence: /gives app 300 s to stop, but its stop timeout is 120 s/,
  },
  'missing-unit': {
    ...withLines(NEW_UNIT, { 'script run': 'script run application id=shop unit=app ip=192.0.2.9' }),
    rewrite: reportOnHosts({ tests: { limits: [], advice: [], results: MISSING_UNITS } }),
    sentence: /no node can start \S+, because app\.service is not installed on a, b, c/,
  },
  'rejected-parameters': {
    present: define('web', 'params fake=one'),
    added: define('web', 'params fake=two'),
    rewrite: reportOnHosts({
      tests: { limits: [], advice: [], results: [{ resource: 'web', kind: 'rejection', text: 'no' }] },
    }),
    sentence: /web is running, and may not start again: on \w, its agent rejects the new parameters/,
    lines: {
      'configure set': 'configure set web.fake two',
      'resource param': 'resource param web set fake two',
    },
  },
};

export const HARMS = { ...OF_CONFIGURATION, ...OF_STATUS, ...OF_HOSTS };
