import type { ExitCode } from '../../core/model/exit-code.ts';
import {
  formatOptionList,
  type OptionListName,
  optionListElement,
} from '../../core/report/options/option-list.ts';
import type { OptionDefinition } from './command-line.ts';
import { type Report, ToolError } from './tool.ts';

export const listOptionsDefinition = (names: readonly OptionListName[]) =>
  ({
    takes: 'value',
    valueName: 'TYPE',
    help: `List the options of this type, with their defaults: ${names.join(' or ')}`,
  }) as const satisfies OptionDefinition;

export function printOptionList(
  report: Report,
  text: string,
  { names, all }: { readonly names: readonly OptionListName[]; readonly all: boolean },
): ExitCode {
  const name = names.find(name => name === text);
  if (name === undefined) {
    const allowed = names.join(', ');
    throw new ToolError('usage', `Invalid --list-options value '${text}'. Allowed values: ${allowed}`);
  }
  report.text(formatOptionList(name, { all }));
  report.xml(optionListElement(name));
  return 'ok';
}
