/**
 * The format of scenarios; docs/internals/twin-runs.md has an example. node1 is the DC, and fencing is off until the configuration turns it on.
 * A step is a tool, such as `node2: cibadmin …`, or one of `VERBS` after an `@`. Its words can have quotes, but no other syntax of the shell.
 * `stand-ins.ts` has the agents.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface Scenario {
  /** Unique among all topics: lower-case words with hyphens. */
  readonly name: string;
  /** Compares with the release before this one, in the place of Pacemaker. */
  readonly reference?: 'previous';
  /** The number of members of the cluster: node1, node2, …. Default: 2. */
  readonly nodes?: number;
  /** The number of further hosts, on which `pacemaker-remoted` runs. */
  readonly remotes?: number;
  /** The number of hosts after those, which are off until a resource with the parameter `machine=HOST` starts. */
  readonly guests?: number;
  /** Further stand-ins by name, each with the text of its metadata or a real agent: `{ Old: 'ocf:heartbeat:Dummy' }`. */
  readonly agents?: Readonly<Record<string, string>>;
  /** Lines for /etc/default/pacemaker, each for all hosts or with `HOST: ` before it. */
  readonly settings?: string;
  /** Further lines for the section `quorum` of corosync.conf. */
  readonly quorum?: string;
  /** Files whose content is observed on each host. */
  readonly files?: readonly string[];
  /** Root can log in from each host to the others. */
  readonly hasSsh?: true;
  /** No member runs at the beginning, and the configuration is on their disks. Otherwise, applying it is the first step. */
  readonly isStopped?: true;
  /** Statements of the crm shell, or an element `configuration` that begins with `crm_config`. */
  readonly configuration: string;
  /** The standard input of the commands among the steps. */
  readonly input?: string;
  /** One step a line. A line that begins with `+` continues a step, and one with `#` is a comment. */
  readonly steps: string;
}

/** Accepts the differences for which all given patterns match. A fact that one side lacks has the value `(absent)`. */
export interface AcceptedDifference {
  /** The bold subject of an entry in docs/reference/differences.md, or a key in `minor-differences.ts`. */
  readonly row: string;
  /** Matches `SCENARIO/STEP`, in which STEP is the number of the step. */
  readonly step?: RegExp;
  readonly fact: RegExp;
  readonly pacemaker?: RegExp;
  readonly ours?: RegExp;
  /** The fact must have the value that it has in this release. */
  readonly follows?: '2.1';
}

/** The exports of a file in `scenarios/`. */
export interface Topic {
  readonly scenarios: readonly Scenario[];
  readonly accepted?: readonly AcceptedDifference[];
}

/** The number of words that each verb needs. `@crash` and a `@fail` of a monitor wait for that monitor, so give it `interval=2s`, and others `1h`. */
const VERBS = {
  /** `STATEMENT`: creates or replaces an object, in the syntax of the shell. */
  configure: 1,
  delete: 1,
  rename: 2,
  /** `NODE|any SUBJECT ACTION RESULT [always]`: the next such call ends with an exit status, `hang` or `sleep=SECONDS`. ACTION can be `probe`. */
  fail: 4,
  /** Ends all faults of `@fail`. */
  repair: 0,
  /** `NODE RESOURCE [unnoticed]`: ends a service. */
  crash: 2,
  /** `NODE RESOURCE [promoted]`: starts a service without the cluster. */
  activate: 2,
  /** `NODE…`: starts Corosync and Pacemaker, or `pacemaker-remoted`. A host that boots starts neither. */
  start: 1,
  stop: 1,
  'power-off': 1,
  'power-on': 1,
  /** `NODE`: cuts a host from the network, until `@heal`. */
  isolate: 1,
  heal: 0,
  /** `SECONDS`: waits, and observes which recurring monitors run meanwhile. */
  wait: 1,
  /** `PATTERN`: waits until the text of `crm_mon` matches. */
  until: 1,
  /** `SCRIPT`: runs it. A replay skips such a scenario. */
  shell: 1,
  /** `SCRIPT`: runs one that changes nothing. */
  look: 1,
} as const;

/** One line of a step. A line without `@` has the verb `tool`. */
export interface Instruction {
  readonly verb: keyof typeof VERBS | 'tool';
  readonly host: string | undefined;
  readonly text: string;
  readonly words: readonly string[];
}

export interface Step {
  readonly title: string;
  readonly instructions: readonly Instruction[];
}

export const listLines = (text: string): readonly string[] =>
  text
    .split('\n')
    .map(line => line.trim())
    .filter(line => line !== '' && !line.startsWith('#'));

/** Step 0 applies the configuration. */
export function listSteps({ name, configuration, steps, isStopped }: Scenario): readonly Step[] {
  const text = listLines(configuration).join('\n');
  const first: Instruction = { verb: 'configure', host: undefined, text, words: [] };
  const result = [{ title: 'configuration', instructions: isStopped || text === '' ? [] : [first] }];
  for (const line of listLines(steps)) {
    const instruction = parseInstruction(line.replace(/^\+\s*/, ''), name);
    const step = line.startsWith('+') ? result.pop() : undefined;
    result.push({
      title: step === undefined ? line : `${step.title} ${line}`,
      instructions: [...(step?.instructions ?? []), instruction],
    });
  }
  return result;
}

function parseInstruction(line: string, scenario: string): Instruction {
  const [, host, verb, text = ''] = /^(?:(node\d+): +)?(?:@(\S+) *)?(.*)$/.exec(line) ?? [];
  const words = text.split(/ +/).filter(word => word !== '');
  if (verb === undefined) return { verb: 'tool', host, text, words };
  if (!Object.hasOwn(VERBS, verb)) throw new Error(`scenario ${scenario}: unknown verb in "${line}"`);
  const known = verb as keyof typeof VERBS;
  if (words.length < VERBS[known]) throw new Error(`scenario ${scenario}: too few words in "${line}"`);
  return { verb: known, host, text, words };
}

export function listHosts({ nodes = 2, remotes = 0, guests = 0 }: Scenario) {
  const all = Array.from({ length: nodes + remotes + guests }, (_, index) => `node${index + 1}`);
  return {
    all,
    members: all.slice(0, nodes),
    remotes: all.slice(nodes, nodes + remotes),
    guests: all.slice(nodes + remotes),
  };
}

/** The lines of /etc/default/pacemaker on a host. */
export const listSettings = ({ settings = '' }: Scenario, host: string): readonly string[] =>
  listLines(settings)
    .map(line => line.replace(`${host}: `, ''))
    .filter(line => !/^node\d+: /.test(line));

/** The files of `scenarios/`, by their names without the extension. */
export async function loadTopics(): Promise<ReadonlyMap<string, Topic>> {
  const folder = join(import.meta.dirname, 'scenarios');
  const topics = new Map<string, Topic>();
  for (const file of readdirSync(folder).sort())
    if (file.endsWith('.ts')) topics.set(file.replace(/\.ts$/, ''), await import(join(folder, file)));
  return topics;
}
