/** Everyday commands of crmsh and pcs, and their effects on the cluster. */

export interface ClientCommand {
  readonly command: string;
  /** The same command for crmsh 5 or pcs 0.12, if they have dropped its syntax. */
  readonly newer?: string;
  /** A shell command that succeeds once the cluster shows the effect. */
  readonly effect: string;
}

const createClient =
  (program: string) =>
  (words: string, effect: string, newerWords?: string): ClientCommand => ({
    command: `${program} ${words}`,
    effect,
    ...(newerWords && { newer: `${program} ${newerWords}` }),
  });

const crm = createClient('/usr/sbin/crm');
const pcs = createClient('/usr/sbin/pcs');

/** Contains the output of the last command. */
export const OUTPUT_FILE = '/tmp/client-output';

const prints = (pattern: string): string => `grep -E '${pattern}' ${OUTPUT_FILE}`;
const printsNoError = `! ${prints('ERROR|[Ee]rror')}`;
const exists = (xpath: string): string => `cibadmin -Q --xpath "${xpath}"`;
const isMissing = (xpath: string): string => `! ${exists(xpath)}`;
const hasOption = (name: string, value: string): string =>
  exists(`//nvpair[@name='${name}'][@value='${value}']`);
const runsOn = (resource: string, node: string): string =>
  `crm_resource --locate --resource ${resource} | grep -w "on: ${node}"`;
const isStopped = (resource: string): string =>
  `crm_resource --locate --resource ${resource} 2>&1 | grep -w "NOT running"`;
const isOnline = (node: string): string =>
  `crm_mon -1 --output-as=xml | grep '<node name="${node}".* online="true" standby="false".* maintenance="false"'`;
const nodeHas = (node: string, state: string): string =>
  `crm_mon -1 --output-as=xml | grep '<node name="${node}".* ${state}="true"'`;

export const CRMSH_COMMANDS: readonly ClientCommand[] = [
  crm('status', prints('Online: . node1 node2 node3')),
  crm('configure primitive power stonith:fence_lab op monitor interval=60s', runsOn('power', 'node.')),
  crm('configure property stonith-enabled=true', hasOption('stonith-enabled', 'true')),
  crm('configure rsc_defaults resource-stickiness=10', exists('//rsc_defaults//nvpair')),
  crm('configure op_defaults timeout=60s', exists('//op_defaults//nvpair')),
  crm('configure primitive a ocf:pacemaker:Dummy op monitor interval=10s', runsOn('a', 'node.')),
  crm('configure primitive b ocf:heartbeat:Dummy op monitor interval=10s', runsOn('b', 'node.')),
  crm('configure group g a b', exists("//group[@id='g']/primitive[@id='b']")),
  crm('configure primitive c ocf:pacemaker:Dummy', runsOn('c', 'node.')),
  crm('configure clone cc c meta interleave=true', runsOn('cc', 'node3')),
  crm('configure primitive s ocf:pacemaker:Stateful op monitor interval=10s', runsOn('s', 'node.')),
  crm(
    'configure ms m s meta promoted-max=1',
    "crm_mon -1 | grep 'Promoted: \\[ node. \\]'",
    'configure clone m s meta promotable=true promoted-max=1',
  ),
  crm('configure location g-on-1 g 50: node1', runsOn('g', 'node1')),
  crm('configure order c-before-g Optional: cc g', exists("//rsc_order[@id='c-before-g']")),
  crm('configure show', prints('^group g a b')),
  crm('configure show xml', prints('<group id="g"')),
  crm('configure verify', printsNoError),
  crm('resource status', prints('Resource Group: g')),
  crm('resource locate g', prints('running on: node1')),
  crm('resource move g node2 force', runsOn('a', 'node2')),
  crm('resource clear g', isMissing("//rsc_location[@id='cli-prefer-g']")),
  crm('resource ban cc node3', '! crm_resource --locate --resource cc | grep -w node3'),
  crm('resource clear cc', runsOn('cc', 'node3')),
  crm('resource stop g', isStopped('a')),
  crm('resource start g', runsOn('a', 'node.')),
  crm('resource restart a', runsOn('a', 'node.')),
  crm('resource param a set fake blue', hasOption('fake', 'blue')),
  crm('resource param a delete fake', isMissing("//nvpair[@name='fake']")),
  crm('resource meta a set priority 5', hasOption('priority', '5')),
  crm('resource utilization a set cpu 2', exists('//utilization/nvpair')),
  crm('resource failcount a show node1', prints('value=0')),
  crm('resource cleanup a', prints('Cleaned up a')),
  crm('resource refresh g', runsOn('a', 'node.')),
  crm('resource unmanage b', hasOption('is-managed', 'false')),
  crm('resource manage b', isMissing("//nvpair[@name='is-managed'][@value='false']")),
  crm('resource trace a monitor', hasOption('trace_ra', '1')),
  crm('resource untrace a monitor', isMissing("//nvpair[@name='trace_ra']")),
  crm('resource constraints a', prints('g-on-1')),
  crm('resource scores', prints('a allocation score on node1')),
  crm('node standby node2', nodeHas('node2', 'standby')),
  crm('node online node2', isOnline('node2')),
  crm('node maintenance node3', nodeHas('node3', 'maintenance')),
  crm('node ready node3', isOnline('node3')),
  crm('node attribute node1 set rack left', hasOption('rack', 'left')),
  crm('node utilization node1 set cpu 8', hasOption('cpu', '8')),
  crm('node status-attr node1 set load 3', hasOption('load', '3')),
  crm('node show', prints('rack=left')),
  crm('configure property maintenance-mode=true', 'crm_mon -1 | grep DISABLED'),
  crm('configure property maintenance-mode=false', '! crm_mon -1 | grep DISABLED'),
  crm('configure save /tmp/saved.crm', 'grep "^group g a b" /tmp/saved.crm'),
  crm('configure load update /tmp/saved.crm', printsNoError),
  crm('configure tag both a b', exists("//tag[@id='both']")),
  crm('configure fencing_topology power', exists('//fencing-level')),
  crm('configure rsc_ticket t1 siteA: cc loss-policy=stop', isStopped('cc')),
  crm('cib new trial', 'test -s /var/lib/pacemaker/cib/shadow.trial'),
  crm('-c trial configure property cluster-delay=50s', isMissing("//nvpair[@name='cluster-delay']")),
  crm('cib commit trial', hasOption('cluster-delay', '50s')),
  crm('configure delete t1', runsOn('cc', 'node3')),
  crm('ra info ocf:heartbeat:IPaddr2', prints('cidr_netmask')),
  crm('ra list ocf pacemaker', prints('Stateful')),
  crm('corosync status quorum', prints('Quorate: +Yes')),
  crm('cluster status', prints('pacemaker +active')),
  crm(
    'report -f 0:00 /tmp/report',
    "test $(tar -tf /tmp/report.tar.* | grep -cE 'node./(RUNNING|cib.xml)$') = 6",
  ),
  crm('history info', prints('Nodes: node. node. node.')),
  // crmsh 4.4 finds transitions only in logs of Pacemaker 1, and `history log` fails on the milliseconds in those of Pacemaker 2.
  crm('--force node fence node3', 'stonith_admin --last node3 | grep "last fenced"'),
  crm('configure delete --force a', isMissing("//primitive[@id='a']")),
];

export const PCS_COMMANDS: readonly ClientCommand[] = [
  pcs('status', prints('Online: . node1 node2 node3')),
  pcs('stonith create power fence_lab', runsOn('power', 'node.')),
  pcs('property set stonith-enabled=true', hasOption('stonith-enabled', 'true')),
  pcs('resource defaults update resource-stickiness=10', exists('//rsc_defaults//nvpair')),
  pcs('resource op defaults update timeout=60s', exists('//op_defaults//nvpair')),
  pcs('resource create a ocf:pacemaker:Dummy op monitor interval=10s --wait=60', runsOn('a', 'node.')),
  pcs('resource create b ocf:heartbeat:Dummy --group g --wait=60', runsOn('b', 'node.')),
  pcs('resource group add g a', exists("//group[@id='g']/primitive[@id='a']")),
  pcs('resource create c ocf:pacemaker:Dummy clone interleave=true', runsOn('c-clone', 'node3')),
  pcs('resource create s ocf:pacemaker:Stateful promotable', "crm_mon -1 | grep 'Promoted: \\[ node. \\]'"),
  pcs('constraint location g prefers node1=50', runsOn('a', 'node1')),
  pcs('constraint order c-clone then g kind=Optional', exists('//rsc_order')),
  pcs('constraint location c-clone rule score=5 rack eq left', exists('//rule')),
  pcs('constraint config --full', prints('location-g-node1-50')),
  pcs('status --full', prints('master-s')),
  pcs('status xml', prints('<group id="g"')),
  pcs('resource config', prints('Group: g')),
  pcs('resource relations a', prints('outer resource')),
  pcs('resource move-with-constraint g node3', runsOn('a', 'node3')),
  pcs('resource clear g', isMissing("//rsc_location[@id='cli-prefer-g']")),
  pcs('constraint delete location-g-node1-50', isMissing("//rsc_location[@id='location-g-node1-50']")),
  pcs('resource move g node2', runsOn('a', 'node2')),
  pcs('resource ban c-clone node3', '! crm_resource --locate --resource c-clone | grep -w node3'),
  pcs('resource clear c-clone', runsOn('c-clone', 'node3')),
  pcs('resource disable g --wait=60', isStopped('a')),
  pcs('resource enable g --wait=60', runsOn('a', 'node.')),
  pcs('resource restart a', runsOn('a', 'node.')),
  pcs('resource update a fake=blue', hasOption('fake', 'blue')),
  pcs('resource meta a priority=5', hasOption('priority', '5')),
  pcs('resource utilization a cpu=2', exists('//utilization/nvpair')),
  pcs('resource failcount show', prints('No failcounts')),
  pcs('resource cleanup a', prints('Cleaned up a')),
  pcs('resource refresh a', runsOn('a', 'node.')),
  pcs('resource unmanage b', hasOption('is-managed', 'false')),
  pcs('resource manage b', isMissing("//nvpair[@name='is-managed'][@value='false']")),
  pcs('node standby node2 --wait=60', nodeHas('node2', 'standby')),
  pcs('node unstandby node2 --wait=60', isOnline('node2')),
  pcs('node maintenance node3', nodeHas('node3', 'maintenance')),
  pcs('node unmaintenance node3', isOnline('node3')),
  pcs('node attribute node1 rack=left', hasOption('rack', 'left')),
  pcs('node utilization node1 cpu=8', hasOption('cpu', '8')),
  pcs('property config', prints('stonith-enabled.*true')),
  pcs('property set maintenance-mode=true', 'crm_mon -1 | grep DISABLED'),
  pcs('property unset maintenance-mode', '! crm_mon -1 | grep DISABLED'),
  pcs('cluster cib /tmp/new.xml', 'cp /tmp/new.xml /tmp/old.xml'),
  pcs('-f /tmp/new.xml resource create p ocf:pacemaker:Dummy', isMissing("//primitive[@id='p']")),
  pcs('cluster cib-push /tmp/new.xml diff-against=/tmp/old.xml', runsOn('p', 'node.')),
  pcs('cluster verify --full', printsNoError),
  pcs('stonith config', prints('fence_lab')),
  pcs('stonith level add 1 node3 power', exists("//fencing-level[@target='node3']")),
  pcs('stonith fence node3', prints('node3 fenced')),
  pcs('stonith history', prints('reboot of node3 successful')),
  pcs('tag create both a b', exists("//tag[@id='both']")),
  pcs('acl role create reader read xpath /cib', exists("//acl_role[@id='reader']")),
  pcs('alert create path=/bin/true id=al', exists("//alert[@id='al']")),
  pcs('config', prints('Alert: al')),
  pcs('quorum status', prints('Quorate: +Yes')),
  pcs('constraint ticket add siteA p', isStopped('p')),
  pcs('resource describe ocf:heartbeat:IPaddr2', prints('cidr_netmask')),
  pcs('resource list ocf:pacemaker', prints('ocf:pacemaker:Stateful')),
  pcs('tag delete both', isMissing("//tag[@id='both']")),
  pcs('resource delete a', isMissing("//primitive[@id='a']")),
];
