/** The part of `crm cluster health` that needs a look at each host. */

import { readNodes } from '../../core/corosync/configuration.ts';
import type { Section } from '../../core/corosync/document.ts';
import type { Pause } from '../../core/health/recommendations.ts';
import { describeFailure } from '../../system/ssh/host-command.ts';
import { describeAgentSettings, formatAgentSettingScript } from '../hosts/agent-settings.ts';
import { type ClockOffset, findClockDifference, PRINT_TIME, runWithClock } from '../hosts/clock-offset.ts';
import { type ClusterHost, findClusterHosts } from '../hosts/cluster-hosts.ts';
import type { Session } from '../shell/session.ts';
import { createFencingTest, reportFencingTest } from './fencing-test.ts';

/** Prints `KEY VALUE` lines. */
const CHECK_SCRIPT = `for unit in corosync pacemaker; do
  systemctl --quiet is-active $unit || echo "inactive $unit"
  systemctl --quiet is-enabled $unit || echo "disabled $unit"
done
echo "configuration $(cat /etc/corosync/corosync.conf /etc/corosync/authkey 2>/dev/null | sha256sum)"
${formatAgentSettingScript()}
echo "version $(pacemakerd --version | head -n 1)"
echo "disk $(df --output=pcent /var/lib/pacemaker | tail -n 1 | tr -dc 0-9)"
corosync-cmapctl -m stats stats.schedmiss 2>/dev/null | sed -n 's/.*[.]delay .*= /pause /p'
corosync-cfgtool -s | sed -n 's/^LINK ID \\([0-9]*\\).*/\\1/; t keep; s/.*nodeid: *\\([0-9]*\\):.*disconnected.*/\\1/; t show; b; :keep; h; b; :show; G; s/\\n/ /; s/^/disconnected /; p'`;

const MAX_DISK_PERCENT = 95;

/** Checks all hosts in corosync.conf. */
export async function checkHosts(
  session: Session,
  corosync: Section,
): Promise<{ readonly areHostsHealthy: boolean; readonly pauses: readonly Pause[] }> {
  const nodes = readNodes(corosync);
  const hosts = await findClusterHosts(session, nodes);
  const names = hosts.map(({ name }) => name);
  const script = `${PRINT_TIME}\n${CHECK_SCRIPT}${createFencingTest(names)}\n${PRINT_TIME}`;
  const results = await Promise.all(
    hosts.map(host => runWithClock(session, host, { script, timeoutSeconds: 90 })),
  );
  let ok = true;
  const checks: HostCheck[] = [];
  for (const [index, host] of hosts.entries()) {
    const result = results[index];
    if (result === undefined || result.status === 255) {
      ok = session.error(
        `cannot connect to ${host.name} over ssh${result === undefined ? '' : `: ${describeFailure(result)}`}`,
      );
    } else checks.push({ host, lines: result.output.split('\n'), clockOffset: result.clockOffset });
  }
  const getNodeName = (id: string) => names[nodes.findIndex(node => String(node.id) === id)] ?? id;
  for (const check of checks) ok = checkHost(session, check, getNodeName) && ok;
  const outputs = checks.map(({ host, lines }) => ({ host: host.name, lines }));
  ok = reportFencingTest(session, names, outputs) && ok;
  const pauses = checks.flatMap(check =>
    listValues(check, 'pause').map(text => ({ node: check.host.name, ms: Number(text) || 0 })),
  );
  return { areHostsHealthy: compareHosts(session, checks) && ok, pauses };
}

interface HostCheck {
  readonly host: ClusterHost;
  readonly lines: readonly string[];
  readonly clockOffset: ClockOffset;
}

const listValues = ({ lines }: HostCheck, key: string): readonly string[] =>
  lines.flatMap(line => (line.startsWith(`${key} `) ? [line.slice(key.length + 1)] : []));

function checkHost(session: Session, check: HostCheck, getNodeName: (id: string) => string): boolean {
  const { name } = check.host;
  let ok = true;
  for (const unit of listValues(check, 'inactive')) ok = session.error(`${name}: ${unit} does not run`);
  for (const unit of listValues(check, 'disabled'))
    session.warn(`${name}: ${unit} does not start after a boot`);
  for (const text of listValues(check, 'disconnected')) {
    const [id = '', link = ''] = text.split(' ');
    session.warn(`${name}: link ${link} to ${getNodeName(id)} is disconnected`);
  }
  for (const warning of describeAgentSettings(name, check.lines)) session.warn(warning);
  const usedPercent = Number(listValues(check, 'disk')[0]);
  if (usedPercent > MAX_DISK_PERCENT) {
    ok = session.error(`${name}: the file system of /var/lib/pacemaker is ${usedPercent} % full`);
  }
  return ok;
}

/** Compares each host with the first one. */
function compareHosts(session: Session, [first, ...others]: readonly HostCheck[]): boolean {
  if (first === undefined) return true;
  let ok = true;
  for (const check of others) {
    const names = `${check.host.name} and ${first.host.name}`;
    const differs = (key: string) => listValues(check, key)[0] !== listValues(first, key)[0];
    if (differs('configuration')) {
      ok = session.error(`corosync.conf or authkey differ between ${names}; see "crm corosync diff"`);
    }
    if (differs('version')) session.warn(`${names} have different versions of Pacemaker`);
    const difference = findClockDifference(check.clockOffset, first.clockOffset);
    if (difference !== undefined) {
      session.warn(`the clocks of ${names} differ by ${difference} s`);
    }
  }
  return ok;
}
