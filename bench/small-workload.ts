/** The everyday work of two lab hosts with ten resources: the queries of agents, a switchover, and the memory at rest. */
import { existsSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { Cluster } from '../test/lab/cluster.ts';
import type { Hosts } from '../test/lab/hosts.ts';
import {
  type Figures,
  formatCrowdedConfiguration,
  MANAGER_UNITS,
  READ_PRIVATE_MEMORY,
} from './lab-workload.ts';
import { median } from './median.ts';

const CALLS = 10;
const PGSQLMS = '/usr/lib/ocf/resource.d/heartbeat/pgsqlms';

const RESOURCES = Array.from(
  { length: 10 },
  (_, i) => `<primitive id="r${i}" class="ocf" provider="pacemaker" type="Dummy">
    <instance_attributes id="r${i}-p"><nvpair id="r${i}-s" name="state" value="/run/r${i}"/></instance_attributes>
    <meta_attributes id="r${i}-m"><nvpair id="r${i}-n" name="notify" value="true"/></meta_attributes>
    <operations><op id="r${i}-o" name="monitor" interval="60s"/></operations></primitive>`,
);

const START_DATABASE = `cd /tmp; bin=$(echo /usr/lib/postgresql/*/bin); su postgres -c "$bin/initdb -N /tmp/data" &&
  echo "primary_conninfo = 'application_name=node1'" >>/tmp/data/postgresql.conf &&
  su postgres -c "$bin/pg_ctl -D /tmp/data -l /tmp/data/log -o '-p 5499 -k /tmp' start"`;

/** Of a primary without replicas. */
const MONITOR = `OCF_RESOURCE_INSTANCE=r0 OCF_RESKEY_bindir=$(echo /usr/lib/postgresql/*/bin) OCF_RESKEY_pgdata=/tmp/data \
  OCF_RESKEY_pgport=5499 OCF_RESKEY_CRM_meta_interval=15000 OCF_RESKEY_CRM_meta_master_max=1 OCF_RESKEY_crm_feature_set=3.16.1 \
  OCF_RESKEY_pghost=/tmp OCF_RESKEY_CRM_meta_timeout=20000 HA_debug=0 ${PGSQLMS} monitor; [ $? = 8 ]`;

const QUERIES = {
  'crm_resource --get-parameter': 'crm_resource --resource r0 --meta --get-parameter notify',
  'crm_mon, as pgsql calls it': 'crm_mon -1 --output-as=xml',
  'crm_mon, as galera calls it': `CIB_file=<(cibadmin -Q | sed 's/validate-with="[^"]*"/validate-with="none"/') crm_mon -1 --output-as=xml`,
  ...(existsSync(PGSQLMS) && { 'a monitor of pgsqlms': MONITOR }),
};

/** The processor time of the caller and of the daemons on its host, in milliseconds. */
async function measureCall(hosts: Hosts, command: string): Promise<number> {
  await hosts.writeFile(
    '/tmp/calls',
    `export OCF_ROOT=/usr/lib/ocf OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1
    mkdir -p /sys/fs/cgroup/calls && echo $$ >/sys/fs/cgroup/calls/cgroup.procs || exit
    used() { awk '/^usage_usec/ {n += $2} END {printf "%d", n / 1000}' ${MANAGER_UNITS}/cpu.stat /sys/fs/cgroup/calls/cpu.stat; }
    for round in 1 2 3; do
      before=$(used)
      for i in {1..${CALLS}}; do { ${command}; } >/dev/null || exit; done
      echo $(($(used) - before))
    done`,
  );
  const output = await hosts.execute('node1', 'bash /tmp/calls');
  return median(output.trim().split('\n').map(Number)) / CALLS;
}

/** Seconds from the start of the service on the other host to the end of the command. */
async function measureSwitchover(hosts: Hosts): Promise<number> {
  const target = (await hosts.succeeds('node1', 'test -e /run/r1')) ? 'node2' : 'node1';
  const end = await hosts.execute('node1', `crm resource switchover r1 ${target} >&2 && date +%s.%N`);
  return Number(end) - Number(await hosts.execute(target, 'date -r /run/r1 +%s.%N'));
}

export async function measureSmallCluster(
  hosts: Hosts,
  { hasSwitchover, restSeconds }: { hasSwitchover: boolean; restSeconds: number },
): Promise<Figures> {
  const figures = new Map<string, number>();
  const cluster = new Cluster(hosts);
  await cluster.start(undefined, { configuration: formatCrowdedConfiguration(hosts.names) });
  await cluster.enableFencing();
  await hosts.execute(
    'node1',
    `crm_attribute -n load-threshold -v 10000% && crm_attribute -t rsc_defaults -n resource-stickiness -v 100 &&
    cibadmin -M -c -o resources -X '<resources>${RESOURCES.join('')}</resources>' && crm_resource --wait`,
  );
  await wait(restSeconds * 1000);
  const memory = (await hosts.executeOnAll(READ_PRIVATE_MEMORY)).map(Number);
  figures.set('private memory of the smaller host at rest [MiB]', Math.min(...memory));
  figures.set('private memory of the larger host at rest [MiB]', Math.max(...memory));
  if (existsSync(PGSQLMS)) await hosts.execute('node1', START_DATABASE);
  for (const [title, command] of Object.entries(QUERIES))
    figures.set(`processor time of ${title} [ms]`, await measureCall(hosts, command));
  const delays: number[] = [];
  while (hasSwitchover && delays.length < 3) delays.push(await measureSwitchover(hosts));
  return figures.set('from the return of the service to the end of a switchover [ms]', 1000 * median(delays));
}
