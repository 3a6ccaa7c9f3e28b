/**
 * The metadata of the stand-ins: agents that only record their calls. A name with `fence_` is that of a fence agent.
 *
 * - `ocf:twin:Service` has all actions, and the parameters `setting`, `live` (reloadable) and `password` (private). `ocf:twin:Plain` has no reloads.
 *   In a promotable clone, they set the score 50 on node1 and 40 on node2, or as in `scores=node1:5,node2:9`. With `machine=node3`, they switch that host.
 * - `stonith:fence_twin` switches hosts, unless it has `switches=no`. Its `label` is the SUBJECT of `@fail`.
 * - `/usr/share/twin/alert` is an alert agent, whose SUBJECT is the recipient.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { XmlElement } from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { parseDocument } from './configuration.ts';
import type { Scenario } from './scenario.ts';

export type Metadata = Readonly<Record<string, string>>;

/** A parameter is its name, followed by further attributes: `live reloadable="1"`. So is an action. */
export function formatMetadata(
  version: '1.0' | '1.1',
  parameters: readonly string[],
  actions: readonly string[],
): string {
  const name = (text: string) => text.replace(/^\S+/, 'name="$&"');
  return `<resource-agent name="twin"><version>${version}</version><parameters>${parameters
    .map(text => `<parameter ${name(text)}><content type="string"/></parameter>`)
    .join('')}</parameters><actions>${actions
    .map(text => `<action ${name(text)} timeout="20s"/>`)
    .join('')}</actions></resource-agent>`;
}

const ACTIONS = [
  'start',
  'stop',
  'monitor',
  'promote',
  'demote',
  'notify',
  'migrate_to',
  'migrate_from',
  'meta-data',
];
const PARAMETERS = ['setting', 'password private="1"', 'machine', 'scores'];

const BUILT_IN: Metadata = {
  Service: formatMetadata('1.1', [...PARAMETERS, 'live reloadable="1"'], [...ACTIONS, 'reload-agent']),
  Plain: formatMetadata('1.1', PARAMETERS, ACTIONS),
  fence_twin: formatMetadata(
    '1.0',
    ['action', 'plug', 'port', 'label', 'switches', 'setting', 'password'],
    ['on automatic="0"', 'off', 'reboot', 'status', 'list', 'monitor', 'metadata'],
  ),
};

const METADATA_CACHE = join(import.meta.dirname, '../../node_modules/.cache/twin/metadata');

/** Options of `unshare`. Agents for clouds query their cloud even for their metadata. */
const WITHOUT_NETWORK = ['--user', '--map-root-user', '--net'];

function findProgram(agent: string): string {
  const [standard, ...path] = agent.split(':');
  return standard === 'stonith' ? `/usr/sbin/${path[0]}` : `/usr/lib/ocf/resource.d/${path.join('/')}`;
}

/** The real agents that a scenario names. */
const listRealAgents = ({ agents = {} }: Scenario): readonly string[] =>
  Object.values(agents).filter(agent => !agent.startsWith('<'));

/** Why this machine cannot give the stand-ins their metadata, if it cannot. */
export function findMetadataObstacle(scenario: Scenario): string | undefined {
  const agents = listRealAgents(scenario);
  const missing = agents.find(agent => !existsSync(findProgram(agent)));
  if (missing !== undefined) return `the agent ${missing} is not installed`;
  return agents.length === 0 || spawnSync('unshare', [...WITHOUT_NETWORK, 'true']).status === 0
    ? undefined
    : 'this machine cannot run an agent without a network (unshare)';
}

/** Runs an installed agent, unless its answer is in the cache. The descriptions are dropped: no daemon reads them. */
export function readRealMetadata(agent: string): string {
  const program = findProgram(agent);
  const file = join(METADATA_CACHE, `${agent}.${statSync(program).mtimeMs}`);
  if (existsSync(file)) return readFileSync(file, 'utf8');
  const words = agent.startsWith('stonith:') ? ['-o', 'metadata'] : ['meta-data'];
  const env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', OCF_ROOT: '/usr/lib/ocf' };
  const root = parseDocument(
    spawnSync('unshare', [...WITHOUT_NETWORK, program, ...words], { env, encoding: 'utf8' }).stdout ?? '',
  );
  if (root === undefined) throw new Error(`the metadata of ${agent} are no XML`);
  const text = formatXml(dropDescriptions(root));
  mkdirSync(METADATA_CACHE, { recursive: true });
  writeFileSync(`${file}.${process.pid}`, text);
  renameSync(`${file}.${process.pid}`, file);
  return text;
}

/** Changes if another version of a real agent behaves differently. Defaults are left out: some contain the host's name. */
export const digestRealMetadata = (scenario: Scenario): string =>
  createHash('sha256')
    .update(
      listRealAgents(scenario)
        .map(readRealMetadata)
        .join('')
        .replace(/ default="[^"]*"/g, ''),
    )
    .digest('hex')
    .slice(0, 16);

const dropDescriptions = (element: XmlElement): XmlElement => ({
  ...element,
  children: element.children
    .filter(({ name }) => !/^(?:longdesc|shortdesc|getopt|#comment)$/.test(name))
    .map(dropDescriptions),
});

/** The metadata of all stand-ins of a scenario, by their names. */
export const listStandIns = ({ agents = {} }: Scenario): Metadata => ({
  ...BUILT_IN,
  ...Object.fromEntries(
    Object.entries(agents).map(([name, agent]) => [
      name,
      agent.startsWith('<') ? agent : readRealMetadata(agent),
    ]),
  ),
});

/** The promotion score that a stand-in sets: from its parameter `scores=node1:5,node2:9`, or the highest on node1. */
export const DEFAULT_SCORES = 'node1:50,node2:40,node3:30,node4:20,node5:10';
