/**
 * The columns of the table: each command and route that can change the configuration. A new one needs its entry here, or in `READERS`.
 * A line that begins with a method is a request to the API. `{NAME}` stands for a file or a text of `site.ts`.
 */

/** These can bring the configuration into any state, so each of them gets each harm. */
export const GENERAL = {
  apply: 'apply {file} --allow protection,agent-note,rejection,operator-state,interruption',
  'cib commit': 'cib commit harmful',
  'cluster restore': 'cluster restore {backup} -y',
  'configure commit': 'configure\nload replace {saved}\ncommit',
  'configure edit': 'options editor "cp {saved}"\nconfigure edit',
  'configure filter': 'configure filter "cat {saved}"',
  'configure load': 'configure load replace {saved}',
  'configure undo': 'configure undo {change}',
  'POST /apply': 'POST apply?allow=protection,agent-note,rejection,operator-state,interruption {file}',
  'POST /changes': 'POST changes {json}',
  'POST /changes/{id}/undo': 'POST changes/{change}/undo',
  'PUT /configuration': 'PUT configuration {saved}',
};

/** Each command with a plan can end with `--token`, and is then sent by other code. */
export const WITH_TOKEN = 'configure load replace {saved} --token 0';

/**
 * These reach only the harms that name them. Each has one change of the services in `harms.ts` here, which it must refuse without quorum:
 * so no command writes past the admission.
 */
export const NARROW = {
  'assist template': 'configure assist template web mail',
  'assist weak-bond': 'configure assist weak-bond web mail',
  'cluster capacity': 'cluster capacity',
  'configure acl_group': 'configure acl_group staff reader',
  'configure acl_target': 'configure acl_target anna reader',
  'configure alert': 'configure alert second /bin/true',
  'configure bundle': 'configure bundle box podman image=box',
  'configure clone': 'configure clone webs web',
  'configure colocation': 'configure colocation together inf: web mail',
  'configure default-timeouts': 'configure default-timeouts hasty',
  'configure delete': 'configure delete cli-ban-mail-on-c',
  'configure erase': 'configure erase',
  'configure fencing_topology': 'configure fencing_topology power',
  'configure group': 'configure group both web mail',
  'configure location': 'configure location home web 5: a',
  'configure modgroup': 'configure modgroup office add mail',
  'configure monitor': 'configure monitor web 77s',
  'configure ms': 'configure ms webs web',
  'configure node': 'configure node 4: d',
  'configure op_defaults': 'configure op_defaults record-pending=false',
  'configure order': 'configure order first Mandatory: web mail',
  'configure primitive': 'configure primitive news ocf:pacemaker:Dummy',
  'configure property': 'configure property batch-limit=9',
  'configure rename': 'configure rename web site',
  'configure role': 'configure role writer write xpath:/cib',
  'configure rsc_defaults': 'configure rsc_defaults priority=1',
  'configure rsc_template': 'configure rsc_template model ocf:pacemaker:Dummy',
  'configure rsc_ticket': 'configure rsc_ticket here site: web loss-policy=fence',
  'configure schema': 'configure schema pacemaker-3.8',
  'configure set': 'configure set web.fake two',
  'configure tag': 'configure tag all: web mail',
  'configure upgrade': 'configure upgrade',
  'configure xml': 'configure xml <rsc_location id="home" rsc="web" node="a" score="5"/>',
  'maintenance off': 'maintenance off',
  'maintenance on': 'maintenance on',
  'node attribute': 'node attribute a set rack 1',
  'node delete': 'node delete c',
  'node maintenance': 'node maintenance a',
  'node online': 'node online a',
  'node ready': 'node ready a',
  'node standby': 'node standby a',
  'node utilization': 'node utilization a set cpu 4',
  'resource ban': 'resource ban web a',
  'resource clear': 'resource clear mail',
  'resource demote': 'resource demote pair',
  'resource maintenance': 'resource maintenance web',
  'resource manage': 'resource manage web',
  'resource meta': 'resource meta web set priority 1',
  'resource move': 'resource move hasty a',
  'resource param': 'resource param web set fake two',
  'resource promote': 'resource promote pair',
  'resource restart': 'resource restart web',
  'resource secret': 'resource secret web set fake two',
  'resource start': 'resource start web',
  'resource stop': 'resource stop web',
  'resource trace': 'resource trace web start',
  'resource unmanage': 'resource unmanage web',
  'resource untrace': 'resource untrace hasty',
  'resource utilization': 'resource utilization web set cpu 1',
  'script run': 'script run virtual-ip id=front ip=192.0.2.77',
  'service remove': 'service remove local',
  'service scale': 'service scale copies 2',
  'service set': 'service set shop work_mem=8MB',
  'template apply':
    'configure template new front virtual-ip params ip=192.0.2.77\nconfigure template apply front',

  'DELETE /alerts/{id}/recipients/{recipientId}': 'DELETE alerts/pager/recipients/pager-log',
  'DELETE /tokens/{name}': 'DELETE tokens/old',
  'PATCH /configuration': 'PATCH configuration location home web 5: a',
  'POST /cluster/capacity': 'POST cluster/capacity',
  'POST /nodes/{name}/maintenance': 'POST nodes/a/maintenance',
  'POST /nodes/{name}/online': 'POST nodes/c/online',
  'POST /nodes/{name}/ready': 'POST nodes/c/ready',
  'POST /nodes/{name}/standby': 'POST nodes/a/standby',
  'POST /resources/{id}/ban': 'POST resources/web/ban?node=a',
  'POST /resources/{id}/clear': 'POST resources/mail/clear',
  'POST /resources/{id}/delete': 'POST resources/web/delete',
  'POST /resources/{id}/demote': 'POST resources/pair/demote',
  'POST /resources/{id}/manage': 'POST resources/hasty/manage',
  'POST /resources/{id}/move': 'POST resources/web/move?node=b',
  'POST /resources/{id}/promote': 'POST resources/pair/promote',
  'POST /resources/{id}/restart': 'POST resources/web/restart',
  'POST /resources/{id}/start': 'POST resources/hasty/start',
  'POST /resources/{id}/stop': 'POST resources/web/stop',
  'POST /resources/{id}/unmanage': 'POST resources/web/unmanage',
  'POST /services/{id}/remove': 'POST services/local/remove',
  'POST /services/{id}/scale': 'POST services/copies/scale?copies=2',
  'POST /tokens': 'POST tokens {"name": "new", "role": "view", "expires": "2099-01-01T00:00:00Z"}',
};

/** These write only a hold and its giving back, after a plan. Without quorum, a precondition of their own ends them. */
export const PROCEDURES = {
  'cluster crash_test': 'cluster crash_test --fence-node a --force',
  'cluster drill': 'cluster drill service web -y',
  'cluster rebalance': 'cluster rebalance',
  'cluster roll': 'cluster roll true',
  'node drain': 'node drain a',
  'resource switchover': 'resource switchover web',
  'service deploy': 'service deploy web true',
  'POST /cluster/rebalance': 'POST cluster/rebalance',
  'POST /nodes/{name}/drain': 'POST nodes/a/drain',
  'POST /resources/{id}/switchover': 'POST resources/web/switchover',
};

/** These change only the status, so they work without quorum. They reach the harms that name them. */
export const REQUESTS = [
  ...['node clearstate', 'node fence', 'node status-attr', 'site ticket'],
  ...['POST /nodes/{name}/confirm', 'POST /nodes/{name}/fence'],
  ...['grant', 'revoke', 'suspend', 'activate'].map(verb => `POST /tickets/{id}/${verb}`),
];

/** The statement `user` needs a schema from before 2014, in which it is `acl_target`. */
export const OLD_SCHEMAS = ['configure user'];

/** These need hosts, so `test/procedures` and `src/crmsh/setup` test their refusals. */
export const SET_UPS = [
  ...['init', 'join', 'remove', 'timing', 'adopt'].map(name => `cluster ${name}`),
  ...['node add-remote', 'node remove-remote', 'sbd configure', 'sbd device', 'sbd purge'],
];

const inLevel = (level: string, names: string) => names.split(' ').map(name => `${level} ${name}`);

/** These leave the configuration of the cluster as it is. A level without a command stands for all its commands. */
export const READERS = [
  ...'status report plan export sweep verify'.split(' '),
  ...'cibstatus corosync history options ra'.split(' '),
  ...inLevel('cib', 'new use reset delete diff list import'),
  ...inLevel(
    'cluster',
    'start stop restart enable disable status health run copy diff wait_for_startup backup',
  ),
  ...inLevel('configure', 'show save graph get-property ptest refresh validate-all rsctest verify changes'),
  ...inLevel('maintenance', 'action'),
  ...inLevel('node', 'show server'),
  ...inLevel(
    'resource',
    'reload log cleanup retry refresh status locate operations constraints scores failcount',
  ),
  ...inLevel('sbd', 'status'),
  ...inLevel('script', 'list show verify'),
  ...inLevel('service', 'list run'),
  ...inLevel('template', 'list new load edit show delete'),
  ...inLevel('POST', '/login /logout /session /plan /validation /alerts/{id}/test /fencing/{device}/test'),
  ...inLevel('POST', '/nodes/{name}/check /resources/{id}/reload /services/{id}/run'),
  ...inLevel('POST', '/resources/{id}/cleanup /resources/{id}/refresh /resources/{id}/retry'),
  ...inLevel('DELETE', '/procedures/{id}'),
];
