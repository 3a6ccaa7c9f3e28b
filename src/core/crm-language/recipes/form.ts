/** A form is a text with the values for some templates, which the user can edit: `[TEMPLATE]`, then lines `NAME=VALUE`. */

import { type Failure, failWith, isExpectedFailure } from '../../base/failure.ts';
import { lookUp } from '../../base/table.ts';
import { listInherent } from './conditions.ts';
import type { TargetCluster, Template } from './definition.ts';
import { type FilledTemplate, fillNamedTemplate, refuseTemplate, TEMPLATES } from './templates.ts';
import { describeRepetition } from './values.ts';

/** `values` must have an `id`. With several templates, it is the beginning of their ids. */
export function createForm(
  names: readonly string[],
  values: Readonly<Record<string, string>>,
): FilledTemplate {
  const sections: string[] = [];
  const parameters = ['id'];
  for (const name of names) {
    const template = lookUp(TEMPLATES, name);
    if (template === undefined) return refuseTemplate(name);
    const id = names.length === 1 ? values.id : `${values.id}-${name}`;
    sections.push(`[${name}]\n${formatConditions(template)}id=${id}\n${formatParameters(template, values)}`);
    parameters.push(...Object.keys(template.parameters));
  }
  const unknown = Object.keys(values).find(name => !parameters.includes(name));
  if (unknown !== undefined) return failWith(`unknown parameter ${unknown}; valid: ${parameters.join(', ')}`);
  return { ok: true, text: sections.join('\n'), conditions: [], notes: [] };
}

const formatConditions = ({ conditions }: Template): string =>
  listInherent(conditions)
    .map(condition => `# Condition: ${condition}\n`)
    .join('');

const formatParameters = ({ parameters }: Template, values: Readonly<Record<string, string>>): string =>
  Object.entries(parameters)
    .map(
      ([name, { help, isOptional, default: value = '' }]) =>
        `# ${help}${isOptional ? ' (optional)' : ''}\n${name}=${values[name] ?? value}\n`,
    )
    .join('');

/** Converts a form to crm syntax. */
export function fillForm(form: string, cluster?: TargetCluster): FilledTemplate {
  const sections = parseForm(form);
  if (isExpectedFailure(sections)) return sections;
  let text = '';
  const conditions: string[] = [];
  const notes: string[] = [];
  for (const { name, values } of sections) {
    const filled = fillNamedTemplate(name, values, cluster);
    if (!filled.ok) return filled;
    text += filled.text;
    conditions.push(...filled.conditions);
    notes.push(...filled.notes);
  }
  return { ok: true, text, conditions, notes };
}

interface Section {
  readonly name: string;
  readonly values: Record<string, string>;
}

function parseForm(form: string): readonly Section[] | Failure {
  const sections: Section[] = [];
  for (const [i, line] of form.split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const [, name, parameter, value] = /^(?:\[(.+)\]|([\w-]+)\s*=\s*(.*))$/.exec(line.trim()) ?? [];
    const section = sections.at(-1);
    if (name !== undefined) sections.push({ name, values: {} });
    else if (section === undefined || parameter === undefined)
      return failWith(`line ${i + 1}: expected [TEMPLATE] or NAME=VALUE`);
    else if (value && Object.hasOwn(section.values, parameter))
      return failWith(`line ${i + 1}: ${describeRepetition(section.name, parameter)}`);
    else if (value) section.values[parameter] = value;
  }
  return sections.length === 0 ? failWith('no line [TEMPLATE]') : sections;
}
