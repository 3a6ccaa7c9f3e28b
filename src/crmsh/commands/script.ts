import { type Failure, failWith, isExpectedFailure } from '../../core/base/failure.ts';
import { lookUp } from '../../core/base/table.ts';
import { listChecks, listInherent } from '../../core/crm-language/recipes/conditions.ts';
import {
  describeNeed,
  type TargetCluster,
  type Template,
} from '../../core/crm-language/recipes/definition.ts';
import { type FilledTemplate, fillTemplate, TEMPLATES } from '../../core/crm-language/recipes/templates.ts';
import { parseValues, readValues } from '../../core/crm-language/recipes/values.ts';
import { listShownParameters } from '../../core/crm-language/recipes/variables.ts';
import { hostTime } from '../../system/clock.ts';
import { commitDraft, reportProblems } from '../cib/commit.ts';
import { loadRecipe } from '../cib/load.ts';
import type { Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import { getDefaultId, HOST_SCRIPTS, isHostScript, runHostScript } from './host-scripts.ts';

const RUN_USAGE = 'SCRIPT [PARAMETER=VALUE …]';

export const SCRIPTS: Readonly<Record<string, Template>> = { ...TEMPLATES, ...HOST_SCRIPTS };

interface Call {
  readonly name: string;
  readonly template: Template;
  readonly values: Readonly<Record<string, string>>;
}

function parseCall([name = '', ...words]: readonly string[]): Call | Failure {
  const template = lookUp(SCRIPTS, name);
  if (template === undefined)
    return failWith(`unknown script "${name}"; valid: ${Object.keys(SCRIPTS).join(', ')}`);
  if (!words.every(word => /^[\w-]+=/.test(word))) return failWith(`usage: ${RUN_USAGE}`);
  const values = parseValues(name, words);
  return isExpectedFailure(values) ? values : { name, template, values };
}

/** Fills the template with the values on the command line. */
export function fillScript(words: readonly string[], cluster?: TargetCluster): FilledTemplate {
  const call = parseCall(words);
  return isExpectedFailure(call) ? call : fillTemplate(call.name, call.template, call.values, cluster);
}

/** Prints no error if there is no cluster: a recipe can also be shown on a workstation. */
export async function readTargetCluster(session: Session): Promise<TargetCluster | undefined> {
  const reply = await session.request({ kind: 'cib', operation: 'query' });
  const cib = session.draft?.cib ?? (reply.ok ? reply.output : undefined);
  if (cib === undefined) return undefined;

  const { describeTargetCluster } = await import('../../planning/base/recipe-cluster.ts');
  const { readClusterStatus } = await import('../../core/status/read-cluster-status.ts');
  return describeTargetCluster(readClusterStatus({ cib, ...hostTime() }));
}

async function fillForSession(session: Session, words: readonly string[]) {
  const needsCluster = lookUp(SCRIPTS, words[0] ?? '')?.derive !== undefined;
  return session.accept(fillScript(words, needsCluster ? await readTargetCluster(session) : undefined));
}

/** They go to stderr, so that the output of `verify` stays a text that `configure load` can read. */
export function reportConditions(session: Session, conditions: readonly string[] = []): void {
  for (const condition of conditions) session.info(`Condition: ${condition}`);
}

async function runOnHosts(session: Session, words: readonly string[]): Promise<boolean> {
  if (words.some(word => word.startsWith('--token')))
    return session.error(`the plan of ${words[0]} has no token`);
  const call = session.accept(parseCall(words.filter(word => word !== '--plan')));
  const values = call && session.accept(readValues(call.name, call.template.parameters, call.values));
  if (call === undefined || values === undefined) return false;

  reportConditions(session, listInherent(call.template.conditions));
  return runHostScript(session, call.name, Object.fromEntries(values), {
    isPlan: words.includes('--plan'),
  });
}

function listScripts(session: Session, isBare: boolean): boolean {
  const scripts = Object.entries(SCRIPTS);
  if (isBare) for (const [name] of scripts) session.writeLine(name);
  else {
    for (const category of new Set(scripts.map(([, template]) => template.category))) {
      session.writeLine(`${category}:`);
      for (const [name, template] of scripts)
        if (template.category === category) session.writeLine(`  ${name.padEnd(12)} ${template.summary}`);
    }
  }
  return true;
}

function showScript(session: Session, name = ''): boolean {
  const template = lookUp(SCRIPTS, name);
  if (template === undefined) return session.error(`unknown script "${name}"; "script list" lists all`);
  session.writeLine(`${name}: ${template.summary}\n\nParameters:`);
  session.writeLine(`  ${'id'.padEnd(14)} id of the resource (default: ${getDefaultId(name)})`);
  for (const [key, parameter] of listShownParameters(template))
    session.writeLine(`  ${key.padEnd(14)} ${parameter.help} (${describeNeed(parameter)})`);

  const sections = {
    'It is refused if': listChecks(template.conditions),
    Conditions: listInherent(template.conditions),
  };
  for (const [title, lines] of Object.entries(sections))
    if (lines.length > 0) session.writeLine([`\n${title}:`, ...lines].join('\n  - '));
  return true;
}

const completeScript = (_: Session, words: readonly string[]): readonly string[] => {
  const [, name = ''] = words;
  if (words.length === 1) return Object.keys(SCRIPTS);
  return Object.keys(lookUp(SCRIPTS, name)?.parameters ?? {}).map(key => `${key}=`);
};

export const SCRIPT_LEVEL: Level = {
  name: 'script',
  commands: {
    list: {
      usage: '[names]',
      otherWords: ['all'],
      summary: 'list the scripts, which configure common services',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words }) => listScripts(session, words.includes('names')),
    },
    show: {
      usage: 'SCRIPT',
      otherWords: ['all'],
      summary: 'show the parameters and the conditions of a script',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words: [, name] }) => showScript(session, name),
      complete: completeScript,
    },
    verify: {
      usage: RUN_USAGE,
      summary: 'show the configuration that a script would create',
      hasPlan: true,
      disturbsProcedures: false,
      run: async (session, { words: [, ...words] }) => {
        if (isHostScript(words[0])) return runOnHosts(session, [...words, '--plan']);
        const filled = await fillForSession(session, words);
        if (filled === undefined) return false;
        session.write(filled.text);
        reportConditions(session, filled.conditions);
        for (const note of filled.notes) session.info(note);
        return true;
      },
      complete: completeScript,
    },
    run: {
      usage: RUN_USAGE,
      summary: 'configure a service',
      hasPlan: true,
      disturbsProcedures: false,
      operandsWithOwnPlan: Object.keys(HOST_SCRIPTS),
      run: async (session, { words: [, ...words] }) => {
        if (isHostScript(words[0])) return runOnHosts(session, words);
        const filled = await fillForSession(session, words);
        if (filled === undefined) return false;
        reportConditions(session, filled.conditions);
        const problems = await loadRecipe(session, filled.text);
        const ok = problems !== undefined && reportProblems(session, problems);
        const isCommitted = ok && (await commitDraft(session));
        session.draft = undefined;
        if (isCommitted) for (const note of filled.notes) session.info(note);
        return isCommitted;
      },
      complete: completeScript,
    },
  },
};
