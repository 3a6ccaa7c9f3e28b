/** The level `configure template`. A CONFIG is a form in the user's home folder. */

import { existsSync, readdirSync, rmSync } from 'node:fs';
import { failWith } from '../../core/base/failure.ts';
import { createForm, fillForm } from '../../core/crm-language/recipes/form.ts';
import { type FilledTemplate, TEMPLATES } from '../../core/crm-language/recipes/templates.ts';
import { parseValues } from '../../core/crm-language/recipes/values.ts';
import { NAME_VALUE } from '../../core/crm-language/words.ts';
import { reportProblems } from '../cib/commit.ts';
import { loadRecipe } from '../cib/load.ts';
import type { Command, Level } from '../session/command.ts';
import { editFile } from '../session/programs.ts';
import type { Session } from '../session/session.ts';
import { getUserPath, readUserFile, writeUserFile } from '../session/settings.ts';
import { readTargetCluster, reportConditions } from './script.ts';

const NEW_USAGE = '[CONFIG] TEMPLATE … [params NAME=VALUE …]';
const KEYWORDS = ['replace', 'update', 'force'];

/** The form for commands that name none. */
const currentForms = new WeakMap<Session, string>();

const getPath = ({ environment }: Session, name = ''): string =>
  getUserPath(environment, `templates/${name}`);

const listForms = (session: Session): readonly string[] =>
  existsSync(getPath(session)) ? readdirSync(getPath(session)).sort() : [];

function saveNewForm(session: Session, words: readonly string[]): boolean {
  const [name = '', ...templates] = words.filter(word => word !== 'params' && !NAME_VALUE.test(word));
  if (!/^\w[\w.-]*$/.test(name) || KEYWORDS.includes(name)) return session.error(`usage: new ${NEW_USAGE}`);
  if (listForms(session).includes(name)) return session.error(`${name} exists; "edit ${name}" changes it`);
  const values = session.accept(
    parseValues(
      name,
      words.filter(word => NAME_VALUE.test(word)),
    ),
  );
  if (values === undefined) return false;
  const form = createForm(templates.length > 0 ? templates : [name], { id: name, ...values });
  const problem = form.ok ? writeUserFile(getPath(session, name), form.text) : form.message;
  if (problem !== undefined) return session.error(problem);
  currentForms.set(session, name);
  return true;
}

/** Returns the crm syntax for a form. Fails if the form is incomplete. */
async function readStatements(session: Session, name: string): Promise<FilledTemplate> {
  const filled = fillForm(readUserFile(getPath(session, name)) ?? '', await readTargetCluster(session));
  if (filled.ok) return filled;
  return failWith(`${name}: ${filled.message}; "edit ${name}" changes the values`);
}

/** Creates a command for an existing form. */
const createCommand = (
  description: Pick<Command, 'usage' | 'summary' | 'hasPlan' | 'disturbsProcedures' | 'help'>,
  run: (session: Session, name: string, words: readonly string[]) => boolean | Promise<boolean>,
): Command => ({
  ...description,
  otherWords: ['force'],
  complete: listForms,
  run: (session, { words: [command, ...words] }) => {
    const name = words.find(word => !KEYWORDS.includes(word)) ?? currentForms.get(session);
    if (name === undefined) return session.error(`${command} needs a CONFIG; "list configs" lists them`);
    if (!listForms(session).includes(name)) return session.error(`${name} does not exist; "new" creates it`);
    return run(session, name, words);
  },
});

export const TEMPLATE_LEVEL: Level = {
  name: 'template',
  commands: {
    list: {
      usage: '[templates | configs]',
      summary: 'list the templates, and the configurations that "new" has created',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words: [, kind] }) => {
        if (kind !== 'configs') session.writeLine(`Templates: ${Object.keys(TEMPLATES).join(' ')}`);
        if (kind !== 'templates') session.writeLine(`Configurations: ${listForms(session).join(' ')}`);
        return true;
      },
      complete: () => ['templates', 'configs'],
    },
    new: {
      usage: NEW_USAGE,
      summary: 'create a configuration from templates, and select it',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => saveNewForm(session, words.slice(1)),
      complete: () => [...Object.keys(TEMPLATES), 'params'],
    },
    load: createCommand(
      {
        usage: 'CONFIG',
        summary: 'select the configuration for the next commands',
        hasPlan: true,
        disturbsProcedures: false,
      },
      (session, name) => {
        currentForms.set(session, name);
        return true;
      },
    ),
    edit: createCommand(
      {
        usage: '[CONFIG]',
        summary: 'edit the values of a configuration',
        hasPlan: false,
        disturbsProcedures: false,
      },
      (session, name) => editFile(session, getPath(session, name)),
    ),
    show: createCommand(
      {
        usage: '[CONFIG]',
        summary: 'show a configuration in crm syntax',
        hasPlan: true,
        disturbsProcedures: false,
      },
      async (session, name) => {
        const filled = session.accept(await readStatements(session, name));
        session.write(filled?.text ?? '');
        return filled !== undefined;
      },
    ),
    apply: createCommand(
      {
        usage: '[update | replace] [CONFIG]',
        summary: 'load a configuration, like "configure load"',
        hasPlan: true,
        disturbsProcedures: false,
        help: 'The default is "update". "replace" deletes all other objects except the nodes.',
      },
      async (session, name, words) => {
        const filled = session.accept(await readStatements(session, name));
        if (filled === undefined) return false;
        reportConditions(session, filled.conditions);
        for (const note of filled.notes) session.info(note);
        const problems = await loadRecipe(
          session,
          filled.text,
          words.includes('replace') ? 'replace' : 'update',
        );
        return problems !== undefined && reportProblems(session, problems);
      },
    ),
    delete: createCommand(
      {
        usage: 'CONFIG',
        summary: 'delete the file of a configuration',
        hasPlan: false,
        disturbsProcedures: false,
      },
      (session, name) => {
        rmSync(getPath(session, name));
        return true;
      },
    ),
  },
};
