/**
 * The unfinished procedures of a CIB. A running one keeps a *mark* in the status section, and renews it. There it starts no
 * transition, and outlasts the node of its process. Constraints or properties without a valid mark are what a procedure has left.
 */

import { lookUp } from '../base/table.ts';
import { DEPLOY_PREFIX, DRAIN_PREFIX, REBALANCE_PREFIX, SWITCHOVER_PREFIX } from '../model/command-ids.ts';
import { attribute, childrenNamed, element, idOf, type XmlElement } from '../xml/element.ts';
import { sectionOf } from './sections.ts';

/** The set of cluster properties with the progress of a roll. */
export const ROLL_SET = 'cli-roll';
export const ROLL_COMMAND = 'crm cluster roll';
export const REBALANCE_COMMAND = 'crm cluster rebalance';
export const formatDeployCommand = (service: string): string => `crm service deploy ${service}`;
/** No mark outlasts a restart of all nodes. Such a procedure also keeps its command in this cluster property, until its end. */
export const PROCEDURE_PROPERTY = 'cli-procedure';

/** Without a match, `listProcedures` finds nothing. */
export const TRACES_XPATH = [
  '/cib/status/procedure',
  "/cib/configuration/*/*[starts-with(@id,'cli-')]",
  `/cib/configuration/crm_config/*/nvpair[@name='${PROCEDURE_PROPERTY}']`,
].join('|');

/** The commands that some rule treats apart from the others. `node-control` starts or stops the cluster on nodes. */
type ProcedureKind =
  'roll' | 'drain' | 'switchover' | 'rebalance' | 'deploy' | 'drill' | 'node-control' | 'other';

const KINDS: Readonly<Record<string, ProcedureKind>> = {
  'cluster roll': 'roll',
  'node drain': 'drain',
  'resource switchover': 'switchover',
  'cluster rebalance': 'rebalance',
  'service deploy': 'deploy',
  'cluster drill': 'drill',
  'cluster start': 'node-control',
  'cluster stop': 'node-control',
  'cluster restart': 'node-control',
};

/** A mark has only the command, as in all releases. Nothing else reads its words. */
function parseCommand(command: string): Pick<ProcedureRecord, 'command' | 'kind' | 'name' | 'subject'> {
  const [, level, verb, subject] = command.split(' ');
  const name = verb === undefined ? (level ?? '') : `${level} ${verb}`;
  return { command, kind: lookUp(KINDS, name) ?? 'other', name, subject };
}

export interface ProcedureRecord {
  readonly kind: ProcedureKind;
  /** The level and the name of the command, and its first operand. */
  readonly name: string;
  readonly subject: string | undefined;
  /** The command without its options, such as `crm node drain node2`. It is the same in all states. */
  readonly command: string;
  /** `stopped`: a roll or a deployment has reported a failure or an interruption. `abandoned`: its process has ended without a report. */
  readonly state: 'running' | 'stopped' | 'abandoned';
  /** A sentence without its full stop. */
  readonly text: string;
  /** Advice for an administrator, as sentences. */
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
const KINDS_WITH_TRACES: readonly ProcedureKind[] = ['roll', 'drain', 'switchover', 'rebalance', 'deploy'];

export function listProcedures(cib: XmlElement, now: number): readonly ProcedureRecord[] {
  const marks = childrenNamed(sectionOf(cib, 'status') ?? cib, 'procedure').map(mark => ({
    ...parseCommand(attribute(mark, 'command') ?? ''),
    isValid: Number(attribute(mark, 'expires')) > now,
  }));
  const running = marks.filter(({ isValid }) => isValid);
  const findCommand = (words: string): string =>
    [...running, ...marks].find(({ kind }) => kind === parseCommand(words).kind)?.command ?? words;
  const records = [
    ...running.map(({ command }) => describeRunning(command)),
    ...listTraces(cib, findCommand).filter(
      // A drill moves services back by switchovers.
      ({ kind }) => !(kind === 'switchover' && running.some(other => other.kind === 'drill')),
    ),
    ...marks.flatMap(({ command, kind }) => {
      const deletion = formatMarkDeletion(command);
      return KINDS_WITH_TRACES.includes(kind)
        ? []
        : abandon(command, `Repeat it, or delete this note: ${deletion}`);
    }),
  ];
  return records.filter(({ command }, i) => records.findIndex(other => other.command === command) === i);
}

const describeRunning = (command: string): ProcedureRecord => ({
  ...parseCommand(command),
  state: 'running',
  text: `"${command}" is running`,
  details: `A change of nodes or services can stop it.${command === ROLL_COMMAND ? ` "${command} --wait" follows it.` : ''}`,
});

const abandon = (command: string, details: string): ProcedureRecord => ({
  ...parseCommand(command),
  state: 'abandoned',
  text: `"${command}" is unfinished`,
  details,
});

function listTraces(cib: XmlElement, findCommand: (words: string) => string): readonly ProcedureRecord[] {
  const sets = sectionOf(cib, 'crm_config')?.children ?? [];
  const roll = sets.find(set => idOf(set) === ROLL_SET);
  const ids = (sectionOf(cib, 'constraints')?.children ?? []).map(constraint => idOf(constraint) ?? '');
  const findHolds = (prefix: string, words: string): readonly ProcedureRecord[] => {
    const isOfRebalance = prefix === REBALANCE_PREFIX;
    const holds = ids
      .filter(id => id.startsWith(prefix) && id.startsWith(REBALANCE_PREFIX) === isOfRebalance)
      .join(' ');
    const details = `Its constraints hold services on nodes. Repeat it, or run "crm configure delete ${holds}".`;
    return holds === '' ? [] : [abandon(findCommand(words), details)];
  };
  const advice = `Repeat it, or delete this note: crm_attribute --delete --name ${PROCEDURE_PROPERTY}`;
  return [
    ...(roll === undefined
      ? findHolds(DRAIN_PREFIX, 'crm node drain')
      : [describeProgress(ROLL_COMMAND, readValue(roll, 'roll-trouble'))]),
    ...findHolds(SWITCHOVER_PREFIX, 'crm resource switchover'),
    ...findHolds(REBALANCE_PREFIX, REBALANCE_COMMAND),
    ...listDeployments(sets, ids),
    ...sets.flatMap(set => readValue(set, PROCEDURE_PROPERTY) ?? []).map(command => abandon(command, advice)),
  ];
}

/** The bans of a service with data outlast `--abort`, because its hosts still differ. */
function listDeployments(
  sets: readonly XmlElement[],
  constraints: readonly string[],
): readonly ProcedureRecord[] {
  const toCommand = (id: string): string =>
    formatDeployCommand(id.slice(DEPLOY_PREFIX.length).replace(/\.hold-.*/, ''));
  const isOfDeployment = (id: string): boolean => id.startsWith(DEPLOY_PREFIX);

  const unfinished = sets
    .filter(set => isOfDeployment(idOf(set) ?? ''))
    .map(set => describeProgress(toCommand(idOf(set) ?? ''), readValue(set, 'deploy-trouble')));
  const givenUp = [...Map.groupBy(constraints.filter(isOfDeployment), toCommand)].map(([command, bans]) =>
    abandon(
      command,
      `Its constraints keep the service from hosts with another release. Deploy one release on all hosts. Only if all releases can read its data, run "crm configure delete ${bans.join(' ')}".`,
    ),
  );
  return [...unfinished, ...givenUp];
}

function readValue(set: XmlElement, name: string): string | undefined {
  const pair = set.children.find(part => attribute(part, 'name') === name);
  return pair && attribute(pair, 'value');
}

/** The values in the progress of a roll or a deployment are JSON with single quotes. `null` if this one is damaged. */
export function parseRollValue(text = ''): unknown {
  try {
    return JSON.parse(text.replaceAll("'", '"'));
  } catch {
    return null;
  }
}

/** For a roll and a deployment. */
export const formatRepetitionAdvice = (command: string): string =>
  `The same command begins again, and with --continue it skips the finished hosts; "${command} --abort" gives it up`;

function describeProgress(command: string, troubleValue: string | undefined): ProcedureRecord {
  const trouble = parseRollValue(troubleValue);
  const advice = `${formatRepetitionAdvice(command)}.`;
  return typeof trouble === 'string'
    ? { ...abandon(command, `It has stopped: ${trouble}. ${advice}`), state: 'stopped' }
    : abandon(command, advice);
}

/** A switchover and a deployment concern the relatives of its resource. The start or stop of a node leaves the resources to the cluster. */
export function concernsResource(
  { kind, subject }: ProcedureRecord,
  isRelative: (resource: string) => boolean,
): boolean {
  const hasResource = kind === 'switchover' || kind === 'deploy';
  return hasResource && subject !== undefined ? isRelative(subject) : kind !== 'node-control';
}
