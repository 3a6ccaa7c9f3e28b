/**
 * The unfinished procedures of a CIB. A running one keeps a *mark* in the status section, and renews it. There it starts no
 * transition, and outlasts the node of its process. Constraints or properties without a valid mark are what a procedure has left.
 */
import { DRAIN_PREFIX, SWITCHOVER_PREFIX } from '../model/hold-prefixes.ts';
import { attribute, childrenNamed, element, idOf, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

/** The set of cluster properties with the progress of a roll. */
export const ROLL_SET = 'cli-roll';
export const ROLL_COMMAND = 'crm cluster roll';
/** No mark outlasts a restart of all nodes. Such a procedure also keeps its command in this cluster property, until its end. */
export const PROCEDURE_PROPERTY = 'cli-procedure';

/** Without a match, `listProcedures` finds nothing. */
export const TRACES_XPATH = [
  '/cib/status/procedure',
  "/cib/configuration/*/*[starts-with(@id,'cli-')]",
  `/cib/configuration/crm_config/*/nvpair[@name='${PROCEDURE_PROPERTY}']`,
].join('|');

export interface ProcedureRecord {
  /** The command without its options, such as `crm node drain node2`. It is the same in all states. */
  readonly command: string;
  /** `stopped`: a roll has reported a failure or an interruption. `abandoned`: its process has ended without a report. */
  readonly state: 'running' | 'stopped' | 'abandoned';
  /** A sentence without its full stop. */
  readonly text: string;
  /** Sentences: what an administrator can do. */
  readonly details: string;
}

/** A repetition of the command has the same id, so it replaces the mark of a killed process. */
const identifyMark = (command: string): string => command.replace(/[^\w.-]/g, '_');

/** `expires` is in milliseconds since 1970. */
export const formatMark = (command: string, expires?: number): XmlElement =>
  element('procedure', { id: identifyMark(command), command, expires });

/** The command line that deletes a mark. */
export const formatMarkDeletion = (command: string): string =>
  `cibadmin --delete --xpath "//procedure[@id='${identifyMark(command)}']"`;

/** All that these leave is in the configuration. */
const HAS_TRACES = /^crm (?:cluster roll|node drain|resource switchover)/;

export function listProcedures(cib: XmlElement, now: number): readonly ProcedureRecord[] {
  const marks = childrenNamed(sectionOf(cib, 'status') ?? cib, 'procedure').map(mark => ({
    command: attribute(mark, 'command') ?? '',
    isValid: Number(attribute(mark, 'expires')) > now,
  }));
  const running = marks.filter(({ isValid }) => isValid).map(({ command }) => command);
  const findCommand = (words: string): string =>
    [...running, ...marks.map(({ command }) => command)].find(command => command.startsWith(words)) ?? words;
  const records = [
    ...running.map(describeRunning),
    ...listTraces(cib, findCommand).filter(
      // A drill moves services back by switchovers.
      ({ command }) => !(command.includes('switchover') && running.some(other => other.includes(' drill'))),
    ),
    ...marks.flatMap(({ command }) => {
      const deletion = formatMarkDeletion(command);
      return HAS_TRACES.test(command) ? [] : abandon(command, `Repeat it, or delete this note: ${deletion}`);
    }),
  ];
  return records.filter(({ command }, i) => records.findIndex(other => other.command === command) === i);
}

const describeRunning = (command: string): ProcedureRecord => ({
  command,
  state: 'running',
  text: `"${command}" is running`,
  details: `A change of nodes or services can stop it.${command === ROLL_COMMAND ? ` "${command} --wait" follows it.` : ''}`,
});

const abandon = (command: string, details: string): ProcedureRecord => ({
  command,
  state: 'abandoned',
  text: `"${command}" is unfinished`,
  details,
});

function listTraces(cib: XmlElement, findCommand: (words: string) => string): readonly ProcedureRecord[] {
  const sets = sectionOf(cib, 'crm_config')?.children ?? [];
  const roll = sets.find(set => idOf(set) === ROLL_SET);
  const ids = (sectionOf(cib, 'constraints')?.children ?? []).map(constraint => idOf(constraint) ?? '');
  const findHolds = (prefix: string, words: string): readonly ProcedureRecord[] => {
    const holds = ids.filter(id => id.startsWith(prefix)).join(' ');
    const details = `Its constraints hold services on nodes. Repeat it, or run "crm configure delete ${holds}".`;
    return holds === '' ? [] : [abandon(findCommand(words), details)];
  };
  const advice = `Repeat it, or delete this note: crm_attribute --delete --name ${PROCEDURE_PROPERTY}`;
  return [
    ...(roll === undefined ? findHolds(DRAIN_PREFIX, 'crm node drain') : [describeRoll(roll)]),
    ...findHolds(SWITCHOVER_PREFIX, 'crm resource switchover'),
    ...sets.flatMap(set => readValue(set, PROCEDURE_PROPERTY) ?? []).map(command => abandon(command, advice)),
  ];
}

function readValue(set: XmlElement, name: string): string | undefined {
  const pair = set.children.find(part => attribute(part, 'name') === name);
  return pair && attribute(pair, 'value');
}

/** The values of `ROLL_SET` are JSON with single quotes. `null` if this one is damaged. */
export function parseRollValue(text = ''): unknown {
  try {
    return JSON.parse(text.replaceAll("'", '"'));
  } catch {
    return null;
  }
}

function describeRoll(set: XmlElement): ProcedureRecord {
  const trouble = parseRollValue(readValue(set, 'roll-trouble'));
  const advice = `The same command continues it; "${ROLL_COMMAND} --abort" gives it up.`;
  return typeof trouble === 'string'
    ? { ...abandon(ROLL_COMMAND, `It has stopped: ${trouble}. ${advice}`), state: 'stopped' }
    : abandon(ROLL_COMMAND, advice);
}

/** A switchover concerns the relatives of its resource. The start or stop of a node leaves the resources to the cluster. */
export function concernsResource(
  { command }: ProcedureRecord,
  isRelative: (resource: string) => boolean,
): boolean {
  const resource = /^crm resource switchover (\S+)/.exec(command)?.[1];
  return resource === undefined
    ? !/^crm cluster (?:start|stop|restart)\b/.test(command)
    : isRelative(resource);
}
