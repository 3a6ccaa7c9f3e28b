import { lacksQuorum } from '../../client/quorum.ts';
import { type Failure, failWith } from '../../core/base/failure.ts';
import { lookUp } from '../../core/base/table.ts';
import { instant } from '../../core/base/time.ts';
import { createPatchset } from '../../core/cib/patchset/create.ts';
import { sectionOf } from '../../core/cib/sections.ts';
import { formatConfiguration } from '../../core/crm-language/format/format-configuration.ts';
import type { Period } from '../../core/events/coverage.ts';
import type { Step } from '../../core/events/story.ts';
import { formatPatchsetText } from '../../core/report/patchset-text.ts';
import { element, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { parseReportTime } from '../../tools/report/report-time.ts';
import { ToolError } from '../../tools/shared/tool.ts';
import { readCibFile } from '../../tools/simulate/cib-source.ts';
import { createProviderLookup } from '../agents/installed.ts';
import { listNodes, listResources } from '../cib/list-ids.ts';
import { runTool } from '../cib/tool.ts';
import { listAgentMessages } from '../history/agent-messages.ts';
import { createChronicle, type JoinedChronicle } from '../history/chronicle.ts';
import { listEvents } from '../history/events.ts';
import { formatLocalTime } from '../history/local-time.ts';
import { queryRecord, readReportRecord } from '../history/record.ts';
import {
  collectHistory,
  createLastHour,
  type History,
  openReport,
  type SchedulerInput,
} from '../history/source.ts';
import { type Chronicle, describeLogs } from '../history/story.ts';
import { formatIncident, toJson } from '../history/story-text.ts';
import { describeUnknownSubject, querySubjects, type SubjectKind } from '../history/subjects.ts';
import type { Command, Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';

/** The state of this level between the commands of an interactive shell. */
interface HistoryState {
  /** Path of a report. Absent for the running cluster. */
  source: string | undefined;
  period: Period | undefined;
  history: History | undefined;
  excluded: readonly RegExp[];
  /** The lines that `latest` has shown. */
  shownEvents: ReadonlySet<string>;
}

const states = new WeakMap<Session, HistoryState>();

function getState(session: Session): HistoryState {
  const state = states.get(session) ?? {
    source: session.options.historySource,
    period: undefined,
    history: undefined,
    excluded: [],
    shownEvents: new Set<string>(),
  };
  states.set(session, state);
  return state;
}

async function loadHistory(session: Session): Promise<History | undefined> {
  const state = getState(session);
  const { source, period } = state;
  state.history ??=
    source === undefined
      ? session.accept(await collectHistory(session, period ?? createLastHour()))
      : session.accept(await openReport(session, source, period));
  return state.history;
}

/** The record of a running cluster comes from the local node. Prints errors. */
async function loadChronicle(session: Session): Promise<JoinedChronicle | undefined> {
  const { source, period } = getState(session);
  if (source === undefined) {
    const events = session.accept(await queryRecord(session));
    const readLogs = async (gaps: Period) =>
      session.accept(await collectHistory(session, gaps, { omitsInputs: true }))?.lines ?? [];
    if (events === undefined) return undefined;
    return createChronicle(events, period ?? createLastHour(), readLogs, {
      lacksQuorum: await lacksQuorum(session),
    });
  }
  const history = await loadHistory(session);
  if (history === undefined) return undefined;
  const events = readReportRecord(session, history.folder);
  const chronicle =
    events.length > 0
      ? await createChronicle(events, period ?? { from: instant(0) }, async () => history.lines)
      : describeLogs(listEvents(history.lines));
  // A report has only the period that was collected.
  return {
    ...chronicle,
    notes: chronicle.incidents.length > 0 ? [] : ['the report has no incident in this period'],
  };
}

const createEventCommand = (
  description: Omit<Command, 'run' | 'hasPlan' | 'disturbsProcedures'>,
  run: (
    session: Session,
    chronicle: JoinedChronicle,
    operands: readonly string[],
  ) => boolean | Promise<boolean>,
): Command => ({
  ...description,
  hasPlan: false,
  disturbsProcedures: false,
  run: async (session, { words: [, ...operands] }) => {
    const chronicle = await loadChronicle(session);
    for (const note of chronicle?.notes ?? []) session.info(note);
    return chronicle !== undefined && run(session, chronicle, operands);
  },
});

/** Creates a command that works with the files of all nodes. */
const createCommand = (
  description: Omit<Command, 'run' | 'hasPlan' | 'disturbsProcedures'>,
  run: (session: Session, history: History, operands: readonly string[]) => boolean | Promise<boolean>,
): Command => ({
  ...description,
  hasPlan: false,
  disturbsProcedures: false,
  run: async (session, { words: [, ...operands] }) => {
    const history = await loadHistory(session);
    return history === undefined ? false : run(session, history, operands);
  },
});

// Log and events

function printLines(session: Session, lines: readonly { readonly text: string }[]): boolean {
  const { excluded } = getState(session);
  for (const { text } of lines) {
    if (!excluded.some(pattern => pattern.test(text))) session.writeLine(text);
  }
  return true;
}

const formatEvent = ({ time, node, text }: Step): { readonly text: string } => ({
  text: `${formatLocalTime(time).slice(4, 19)} ${node}: ${text}`,
});

/** A deleted resource or node keeps its events, so only a name without any can be a mistake. */
async function printEventsOf(
  session: Session,
  { lines }: Chronicle,
  { kind, names }: { readonly kind: SubjectKind; readonly names: readonly string[] },
): Promise<boolean> {
  if (names.length === 0) return session.error(`usage: ${kind} ${kind === 'node' ? 'NODE' : 'RSC'} …`);
  const configured = getState(session).source === undefined ? await querySubjects(session, kind) : undefined;
  const selected = new Set<Step>();
  let ok = true;
  for (const name of names) {
    const wanted = configured?.get(name) ?? [name];
    const isWanted = (subject: string): boolean =>
      wanted.includes(subject) || wanted.includes(subject.replace(/:\d+$/, ''));
    const own = lines.filter(({ subjects }) => subjects.some(isWanted));
    for (const line of own) selected.add(line);
    if (own.length > 0) continue;
    if (configured === undefined || configured.has(name.replace(/:\d+$/, '')))
      session.info(`this period has no event of ${name}; "history limit" selects another`);
    else ok = session.error(describeUnknownSubject(kind, name, [...configured.keys()]));
  }
  return printLines(session, lines.filter(line => selected.has(line)).map(formatEvent)) && ok;
}

function printAgentMessages(session: Session, history: History, resources: readonly string[]): boolean {
  if (resources.length === 0) return session.error('usage: agent RSC …');
  const { from = 0, to = Number.POSITIVE_INFINITY } = getState(session).period ?? {};
  const lines = listAgentMessages(history, resources).filter(({ time }) => time >= from && time <= to);
  if (lines.length === 0) session.info(`the logs of this period have no message of ${resources.join(', ')}`);
  return printLines(
    session,
    lines.map(({ time, node, message }) => formatEvent({ time, node, text: message })),
  );
}

// Scheduler inputs

/** Finds an input by its number, its name or its position from the end (-1: the last one). Default: the last one. */
function findInput({ inputs }: History, word = '-1'): SchedulerInput | Failure {
  const input = /^(?:0|-\d+)$/.test(word)
    ? inputs.at(word === '0' ? -1 : Number(word))
    : inputs.findLast(
        ({ name }) =>
          name.replace(/\.\w+$/, '').endsWith(`-${word}`) || name === word || name.endsWith(`/${word}`),
      );
  return input ?? failWith(`no scheduler input ${word}; "history peinputs" lists them`);
}

async function readInput(
  session: Session,
  history: History,
  word: string | undefined,
): Promise<XmlElement | undefined> {
  if (word === 'live') return session.queryCib();
  const input = session.accept(findInput(history, word));
  try {
    return input && readCibFile(input.path);
  } catch (error) {
    if (!(error instanceof ToolError)) throw error;
    session.error(error.message);
    return undefined;
  }
}

async function printStatus(session: Session, history: History, word: string | undefined): Promise<boolean> {
  if (word === 'live') return runTool(session, 'crm_simulate', ['--live-check']);
  const input = session.accept(findInput(history, word));
  return input !== undefined && runTool(session, 'crm_simulate', ['--xml-file', input.path]);
}

const selectSection = (cib: XmlElement, isStatus: boolean): XmlElement =>
  withChildren(cib, [sectionOf(cib, isStatus ? 'status' : 'configuration') ?? element('configuration')]);

async function printDifference(
  session: Session,
  history: History,
  [first, second, ...options]: readonly string[],
): Promise<boolean> {
  if (first === undefined || second === undefined) return session.error('usage: diff INPUT INPUT [status]');
  const [before, after] = [
    await readInput(session, history, first),
    await readInput(session, history, second),
  ];
  if (before === undefined || after === undefined) return false;
  const isStatus = options.includes('status');
  const patchset = createPatchset(selectSection(before, isStatus), selectSection(after, isStatus), {
    withoutVersions: true,
  });
  session.write(patchset === undefined ? 'no difference\n' : formatPatchsetText(patchset));
  return true;
}

/** Options of `crm_simulate` for the words of `transition`. */
const TRANSITION_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  nograph: [],
  showdot: ['--quiet', '--save-dotfile', '-'],
  scores: ['--show-scores'],
  utilization: ['--show-utilization'],
  actions: ['--verbose'],
};

async function printTransition(
  session: Session,
  history: History,
  operands: readonly string[],
): Promise<boolean> {
  const why = operands.indexOf('why');
  const words = why < 0 ? operands : operands.toSpliced(why, 2);
  const options = words.filter(word => Object.hasOwn(TRANSITION_OPTIONS, word) || /^v+$/.test(word));
  const [word, ...others] = words.filter(word => !options.includes(word));
  if (others.length > 0 || operands.at(-1) === 'why')
    return session.error(`usage: transition ${TRANSITION_USAGE}`);
  const input = session.accept(findInput(history, word));
  if (input === undefined) return false;
  const args = options.flatMap(option => lookUp(TRANSITION_OPTIONS, option) ?? []);
  const mode = why < 0 ? '--simulate' : `--why=${operands[why + 1]}`;
  return runTool(session, 'crm_simulate', [mode, '--xml-file', input.path, ...args]);
}

const INPUT_HELP =
  'INPUT is the number of a scheduler input, its name, or its position from the end: -1 is the last one.';
const TRANSITION_USAGE = '[INPUT] [why RSC] [scores] [utilization] [actions] [showdot]';

// Settings

function readPeriod(words: readonly string[]): Period | Failure {
  const now = instant(Date.now());
  const [from, to] = words.map(word => parseReportTime(word, now));
  if (words.length > 2 || from === undefined || (words.length === 2 && to === undefined))
    return failWith('usage: limit FROM [TO], with times such as "2026-12-17 13:05" or 13:05');
  if (to === undefined) return { from };
  // A time without a date is the last such time. For an end that is still ahead, that is yesterday's.
  const end =
    to < from && /^\d+:[\d:]+$/.test(words[1] ?? '')
      ? instant(new Date(to).setDate(new Date(to).getDate() + 1))
      : to;
  if (end >= from) return { from, to: end };
  return failWith(`the period ends before it begins: ${formatLocalTime(from)} - ${formatLocalTime(end)}`);
}

/** Discards the history, so that the next command reads it again. */
function changeState(session: Session, changes: Partial<HistoryState>): boolean {
  Object.assign(getState(session), { history: undefined, shownEvents: new Set<string>() }, changes);
  return true;
}

const SETTINGS: Level['commands'] = {
  limit: {
    usage: '[FROM [TO]]',
    summary: 'select a period (default: the last hour, or the whole report)',
    hasPlan: false,
    disturbsProcedures: false,
    aliases: ['timeframe'],
    run: (session, { words: [, ...words] }) => {
      if (words.length === 0) return changeState(session, { period: undefined });
      const period = session.accept(readPeriod(words));
      return period !== undefined && changeState(session, { period });
    },
  },
  source: {
    usage: '[FILE | FOLDER | live]',
    summary: 'read a report of crm_report instead of the running cluster',
    hasPlan: false,
    disturbsProcedures: false,
    help: 'For a single command: crm --history FILE history COMMAND',
    run: (session, { words: [, source] }) => {
      if (source !== undefined)
        return changeState(session, { source: source === 'live' ? undefined : source });
      session.writeLine(getState(session).source ?? 'live');
      return true;
    },
  },
  refresh: {
    usage: '',
    otherWords: ['force'],
    summary: 'collect the history again',
    hasPlan: false,
    disturbsProcedures: false,
    run: session => changeState(session, {}),
  },
  exclude: {
    usage: '[PATTERN | clear]',
    summary: 'hide log lines and events that match a pattern',
    hasPlan: false,
    disturbsProcedures: false,
    run: (session, { words: [, pattern] }) => {
      const state = getState(session);
      if (pattern === undefined) for (const { source } of state.excluded) session.writeLine(source);
      else if (pattern === 'clear') state.excluded = [];
      else {
        try {
          state.excluded = [...state.excluded, new RegExp(pattern, 'i')];
        } catch (error) {
          return session.error((error as Error).message);
        }
      }
      return true;
    },
  },
};

export const HISTORY_LEVEL: Level = {
  name: 'history',
  commands: {
    story: createEventCommand(
      {
        usage: '[json]',
        summary: 'tell what happened, what the cluster did, and how long services were away',
        aliases: ['incidents'],
        complete: () => ['json'],
      },
      (session, { incidents, notes }, [format]) => {
        if (format === 'json') session.write(toJson(incidents));
        else if (incidents.length > 0) session.write(incidents.map(formatIncident).join('\n'));
        else if (notes.length === 0) session.info('nothing has happened in this period');
        return true;
      },
    ),
    info: createCommand({ usage: '', summary: 'show source, period and nodes' }, async (session, history) => {
      const { lines, nodes, inputs, folder } = history;
      const events = (await loadChronicle(session))?.lines ?? [];
      const formatTime = (index: number): string => {
        const line = lines.at(index);
        return line === undefined ? '-' : formatLocalTime(line.time);
      };
      session.writeLine(`Source: ${getState(session).source ?? `live (${folder})`}`);
      session.writeLine(`Period: ${formatTime(0)} - ${formatTime(-1)}`);
      session.writeLine(`Nodes: ${nodes.join(' ')}`);
      session.writeLine(`Events: ${events.length}, scheduler inputs: ${inputs.length}`);
      return true;
    }),
    events: createEventCommand({ usage: '', summary: 'show all events' }, (session, { lines }) =>
      printLines(session, lines.map(formatEvent)),
    ),
    latest: {
      usage: '',
      summary: 'collect the history again, and show the events since the last time',
      hasPlan: false,
      disturbsProcedures: false,
      run: async session => {
        const { shownEvents } = getState(session);
        changeState(session, {});
        const lines = (await loadChronicle(session))?.lines.map(formatEvent);
        if (lines === undefined) return false;
        getState(session).shownEvents = new Set(lines.map(({ text }) => text));
        return printLines(
          session,
          lines.filter(({ text }) => !shownEvents.has(text)),
        );
      },
    },
    log: createCommand(
      { usage: '[NODE …]', summary: 'show the log of all or some nodes', complete: listNodes },
      (session, { lines }, names) =>
        printLines(session, names.length === 0 ? lines : lines.filter(({ node }) => names.includes(node))),
    ),
    node: createEventCommand(
      { usage: 'NODE …', summary: 'show the events of nodes', complete: listNodes },
      (session, chronicle, names) => printEventsOf(session, chronicle, { kind: 'node', names }),
    ),
    resource: createEventCommand(
      { usage: 'RSC …', summary: 'show the events of resources', complete: listResources },
      (session, chronicle, names) => printEventsOf(session, chronicle, { kind: 'resource', names }),
    ),
    agent: createCommand(
      {
        usage: 'RSC …',
        summary: 'show what the agents of resources have logged and printed on all nodes',
        complete: listResources,
      },
      printAgentMessages,
    ),
    peinputs: createCommand(
      { usage: '', summary: 'list the scheduler inputs', aliases: ['transitions'], otherWords: ['v'] },
      (session, { inputs }) =>
        printLines(
          session,
          inputs.map(({ name, time }) => ({ text: `${formatLocalTime(time)} ${name}` })),
        ),
    ),
    transition: createCommand(
      {
        usage: TRANSITION_USAGE,
        checksOperands: true,
        summary: 'show what the scheduler decided on an input, or its reasons for a resource',
        help: INPUT_HELP,
      },
      printTransition,
    ),
    graph: createCommand(
      {
        usage: '[INPUT] [dot]',
        summary: 'print the transition of an input as a DOT graph',
        help: INPUT_HELP,
      },
      async (session, history, words) => {
        const input = session.accept(
          findInput(
            history,
            words.find(word => word !== 'dot'),
          ),
        );
        if (input === undefined) return false;
        return runTool(session, 'crm_simulate', ['--quiet', '--xml-file', input.path, '--save-dotfile', '-']);
      },
    ),
    show: createCommand(
      {
        usage: '[INPUT | live] [status]',
        summary: 'show the configuration, or the status, in an input',
        help: INPUT_HELP,
      },
      async (session, history, words) => {
        const word = words.find(word => word !== 'status');
        if (words.includes('status')) return printStatus(session, history, word);
        const cib = await readInput(session, history, word);
        if (cib === undefined) return false;
        session.write(
          formatConfiguration(cib, { style: session.style, findProvider: createProviderLookup(session) }),
        );
        return true;
      },
    ),
    diff: createCommand(
      {
        usage: 'INPUT INPUT [status]',
        otherWords: ['html'],
        summary: 'compare the configurations, or the status, in two inputs',
        help: `${INPUT_HELP} "live" is the present configuration.`,
        aliases: ['wdiff'],
      },
      printDifference,
    ),
    ...SETTINGS,
  },
};
