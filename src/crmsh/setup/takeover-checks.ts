/** The checks of `crm cluster adopt` before its first change. Each returns the obstacles to the takeover. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listClusterNodes } from '../../core/cib/cluster-nodes.ts';
import { type CorosyncNode, getNodeName, readNodes } from '../../core/corosync/configuration.ts';
import { parseDocument } from '../../core/corosync/document.ts';
import { findNodeByName, isSameNodeName } from '../../core/model/names.ts';
import type { ClusterStatus, ResourceStatus } from '../../core/status/cluster-status.ts';
import { readClusterStatus } from '../../core/status/read-cluster-status.ts';
import { attribute, childrenNamed, idOf, walk, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { parseXml } from '../../core/xml/parse.ts';
import { describeAgentSettings } from '../../observation/agent-settings.ts';
import { observeHosts } from '../../observation/observe.ts';
import { selectProbes } from '../../observation/probes.ts';
import { listRemoteResets } from '../../planning/procedures/setup/facts.ts';
import { listInterventions } from '../../planning/procedures/setup/takeover-record.ts';
import { hostTime } from '../../system/clock.ts';
import { SchemaValidator } from '../../system/schema/schema-validator.ts';
import { withTemporaryFolder } from '../../system/temporary-folder.ts';
import { tool as crmSimulate } from '../../tools/crm-simulate.ts';
import { formatProblem } from '../../tools/shared/session.ts';
import { executeTool } from '../../tools/shared/tool.ts';
import type { ClusterHost } from '../hosts/cluster-hosts.ts';
import type { Session } from '../session/session.ts';
import { parseClusterState } from './cluster-state.ts';

/** The installed package needs about half of it. */
const MIN_FREE_MEGABYTES = 300;

const PROBES = selectProbes('name', 'nodeName', 'units', 'freeMegabytes', 'agentSettings', 'configuration');

/** `hosts` has the order of `nodes`. */
export async function checkHosts(
  session: Session,
  nodes: readonly CorosyncNode[],
  hosts: readonly ClusterHost[],
): Promise<readonly string[]> {
  const observations = await observeHosts(session, hosts, PROBES, {
    required: ['configuration'],
    timeoutSeconds: 60,
  });
  const describeList = (list: readonly CorosyncNode[]) =>
    list
      .map(({ id, name }) => `${id} ${name}`)
      .sort()
      .join();
  return observations.flatMap(({ host: { name }, facts, failure }, index) => {
    if (failure !== undefined) return [`${name}: ${failure}`];
    const { nodeName, units, configuration, freeMegabytes } = facts;
    for (const warning of describeAgentSettings(name, facts.agentSettings)) session.warn(warning);
    const nextName = getNodeName(nodes[index], facts.name);
    return [
      !units.activeUnits.includes('pacemaker') && 'the unit pacemaker is not active',
      nodeName !== '' &&
        !isSameNodeName(nodeName, nextName) &&
        `the node ${nodeName} would be named ${nextName} after its restart; set its name in corosync.conf`,
      describeList(readNodes(parseDocument(configuration).document)) !== describeList(nodes) &&
        'corosync.conf has other nodes than on this host; see "crm corosync diff"',
      freeMegabytes < MIN_FREE_MEGABYTES &&
        `/usr has ${freeMegabytes} MB free, and needs ${MIN_FREE_MEGABYTES} MB`,
    ].flatMap(problem => (problem === false ? [] : [`${name}: ${problem}`]));
  });
}

/** `report` is the output of `crm_mon`. After the restart, a node that does not join would be fenced. */
export function checkCluster(
  cib: XmlElement,
  report: XmlElement,
  hosts: readonly ClusterHost[],
): readonly string[] {
  const { isReady, onlineNodes } = parseClusterState(report);
  const status = readClusterStatus({ cib, ...hostTime() });
  const isSetTwice = [...walk(cib)].filter(pair => attribute(pair, 'name') === 'maintenance-mode').length > 1;
  return [
    ...(isReady ? [] : ['the cluster has no DC with quorum']),
    ...hosts
      .filter(({ name }) => !onlineNodes.some(online => isSameNodeName(online, name)))
      .map(({ name }) => `${name} is not online; start it, or remove it from the cluster`),
    ...listClusterNodes(cib)
      .filter(({ name }) => findNodeByName(hosts, name) === undefined)
      .map(
        ({ name }) =>
          `${name} is in the CIB, but not in corosync.conf; delete it: crm_node --force --remove ${name}`,
      ),
    ...listRemoteResets(status),
    ...status.nodes
      .filter(({ kind, unclean }) => kind !== 'cluster' && unclean)
      .map(({ name }) => `the state of ${name} is unknown; it must be fenced first`),
    ...listAmbiguousClones(status).map(
      ({ id }) =>
        `${id} has clone-node-max above 1, which makes a clone unique since Pacemaker 3; set its globally-unique`,
    ),
    ...(isSetTwice ? ['the CIB sets maintenance-mode in several places; keep at most one'] : []),
  ];
}

/** The agents of the provider `pacemaker` that only this project has. */
const OWN_AGENTS = ['carrier', 'gate', 'MariaDB', 'PostgreSQL', 'Redis'];

/** For the way back. Pacemaker could not even probe such a resource, so the cluster would stay in maintenance mode. */
export function checkOwnAgents(cib: XmlElement): readonly string[] {
  const { resourceById } = readClusterStatus({ cib, ...hostTime() });
  const problems = [...resourceById.values()]
    .filter(({ agent }) => agent?.provider === 'pacemaker' && OWN_AGENTS.includes(agent.type))
    .map(
      ({ agent, xml }) =>
        `Pacemaker lacks the agent ${agent?.type} of ${idOf(xml)}; stop that resource, and delete it with "crm configure delete"`,
    );
  return [...new Set(problems)];
}

/** The clones that are anonymous in the running Pacemaker 2, and would become unique. */
function listAmbiguousClones({
  options,
  resources,
  resourceDefaults,
}: ClusterStatus): readonly ResourceStatus[] {
  if (Number.parseInt(options.values.get('dc-version') ?? '', 10) >= 3) return [];
  // `meta` always has the option, so only the XML shows whether it is set.
  const setsUniqueness = (parent: XmlElement | undefined) =>
    (parent === undefined ? [] : childrenNamed(parent, 'meta_attributes'))
      .flatMap(set => set.children)
      .some(pair => attribute(pair, 'name') === 'globally-unique');
  return resources.filter(
    ({ kind, meta, xml }) =>
      kind === 'clone' &&
      Number(meta.get('clone-node-max')) > 1 &&
      ![xml, resourceDefaults].some(setsUniqueness),
  );
}

/** Runs the schema and the scheduler of this program, which need not be the installed one, on the CIB of the idle cluster. */
export async function checkScheduler({ environment }: Session, cib: XmlElement): Promise<readonly string[]> {
  const problems = new SchemaValidator().validate(cib);
  if (problems.length > 0)
    return problems.map(problem => `the CIB cannot be used: ${formatProblem(problem).trim()}`);
  return withTemporaryFolder(async folder => {
    const path = join(folder, 'cib.xml');
    writeFileSync(path, formatXml(cib));
    let output = '';
    const write = (text: string) => {
      output += text;
    };
    const args = ['--xml-file', path, '--run', '--output-as=xml'];
    const exit = await executeTool(crmSimulate, {
      args,
      environment,
      writeOutput: write,
      writeError: () => {},
    });
    const parsed = parseXml(output);
    const errors = parsed.ok ? [...walk(parsed.root)].filter(({ name }) => name === 'error') : [];
    if (exit !== 'ok' || !parsed.ok)
      return [`the CIB cannot be used: ${errors.map(({ text }) => text).join('; ')}`];
    return listInterventions(parsed.root).map(action => `the scheduler would ${action}`);
  });
}
