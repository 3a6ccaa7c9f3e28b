import { type Failure, failWith } from '../../core/base/failure.ts';
import { lookUp } from '../../core/base/table.ts';
import { fillTemplate, TEMPLATES } from '../../core/crm-language/recipes/templates.ts';
import type { Level } from '../shell/command.ts';
import type { Session } from '../shell/session.ts';
import { commitDraft, reportProblems } from './configure/commit.ts';
import { loadStatements } from './configure/load.ts';

const RUN_USAGE = 'SCRIPT [PARAMETER=VALUE …]';

/** Fills the template with the values on the command line. */
export function createStatements([name = '', ...words]: readonly string[]): string | Failure {
  const template = lookUp(TEMPLATES, name);
  if (template === undefined)
    return failWith(`unknown script "${name}"; valid: ${Object.keys(TEMPLATES).join(', ')}`);
  const pairs = words.map(word => /^([\w-]+)=(.*)$/s.exec(word));
  if (pairs.includes(null)) return failWith(`usage: ${RUN_USAGE}`);
  const values = Object.fromEntries(pairs.map(pair => [pair?.[1], pair?.[2]]));
  const filled = fillTemplate(name, template, values);
  return filled.ok ? filled.text : filled;
}

function listScripts(session: Session, isBare: boolean): boolean {
  const scripts = Object.entries(TEMPLATES);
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
  const template = lookUp(TEMPLATES, name);
  if (template === undefined) return session.error(`unknown script "${name}"; "script list" lists all`);
  session.writeLine(`${name}: ${template.summary}\n\nParameters:`);
  session.writeLine(`  ${'id'.padEnd(14)} id of the resource (default: ${name})`);
  for (const [key, { help, default: value, isOptional }] of Object.entries(template.parameters)) {
    const kind = isOptional ? 'optional' : value === undefined ? 'required' : `default: ${value}`;
    session.writeLine(`  ${key.padEnd(14)} ${help} (${kind})`);
  }
  return true;
}

const completeScript = (_: Session, words: readonly string[]): readonly string[] => {
  const [, name = ''] = words;
  if (words.length === 1) return Object.keys(TEMPLATES);
  return Object.keys(lookUp(TEMPLATES, name)?.parameters ?? {}).map(key => `${key}=`);
};

export const SCRIPT_LEVEL: Level = {
  name: 'script',
  commands: {
    list: {
      usage: '[names]',
      otherWords: ['all'],
      summary: 'list the scripts, which configure common services',
      hasPlan: true,
      run: (session, { words }) => listScripts(session, words.includes('names')),
    },
    show: {
      usage: 'SCRIPT',
      otherWords: ['all'],
      summary: 'show the parameters of a script',
      hasPlan: true,
      run: (session, { words: [, name] }) => showScript(session, name),
      complete: completeScript,
    },
    verify: {
      usage: RUN_USAGE,
      summary: 'show the configuration that a script would create',
      hasPlan: true,
      run: (session, { words: [, ...words] }) => {
        const text = session.accept(createStatements(words));
        if (text !== undefined) session.write(text);
        return text !== undefined;
      },
      complete: completeScript,
    },
    run: {
      usage: RUN_USAGE,
      summary: 'configure a service',
      hasPlan: true,
      run: async (session, { words: [, ...words] }) => {
        const text = session.accept(createStatements(words));
        if (text === undefined) return false;
        const problems = await loadStatements(session, text);
        const ok = problems !== undefined && reportProblems(session, problems);
        const isCommitted = ok && (await commitDraft(session, { force: false }));
        session.draft = undefined;
        return isCommitted;
      },
      complete: completeScript,
    },
  },
};
