/** Completion of the command-line tools in bash. */
import type { CommandDefinition, OptionDefinition } from '../../src/tools/shared/command-line.ts';

/** For the names of values in help texts: how bash completes them. */
const COMPLETIONS: Readonly<Record<string, string>> = {
  FILE: '_filedir',
  DIR: '_filedir -d',
  NODE: '_pacemaker_nodes',
  HOST: '_pacemaker_nodes',
  RESOURCE: '_pacemaker_resources',
};

/** One script for all tools: bash loads it under the name of the tool. */
export const formatCompletionScript = (
  definitions: readonly CommandDefinition[],
): string => `# Completion of Pacemaker's command-line tools, created from the definitions of their options.

_pacemaker_nodes() {
  COMPREPLY=($(compgen -W "$(crm_node -l 2>/dev/null | cut -d ' ' -f 2)" -- "$cur"))
}

_pacemaker_resources() {
  COMPREPLY=($(compgen -W "$(crm_resource --list-raw 2>/dev/null)" -- "$cur"))
}

_pacemaker_tool() {
  local cur prev words cword split options
  _init_completion -s || return
  case \${1##*/}:$prev in
${definitions.map(formatValueCompletions).join('')}  esac
  $split && return
  case \${1##*/} in
${definitions.map(({ name, options }) => `    ${name}) options="${listSpellings(options).join(' ')}" ;;\n`).join('')}  esac
  COMPREPLY=($(compgen -W "$options" -- "$cur"))
  [[ \${COMPREPLY-} == *= ]] && compopt -o nospace
}

complete -F _pacemaker_tool ${definitions.map(({ name }) => name).join(' ')}
`;

const isShown = ([, { hidden }]: readonly [string, OptionDefinition]): boolean => hidden === undefined;

const takesValue = ({ takes }: OptionDefinition): boolean => takes !== 'nothing' && takes !== 'count';

const listSpellings = (options: CommandDefinition['options']): readonly string[] => [
  '--help',
  '--help-all',
  ...Object.entries(options)
    .filter(isShown)
    .map(([name, option]) => `--${name}${takesValue(option) ? '=' : ''}`),
];

function formatValueCompletions({ name: tool, options }: CommandDefinition): string {
  const lines = Object.entries(options).flatMap(([name, option]) => {
    if (!takesValue(option) || option.takes === 'optional-value') return [];
    const completion = COMPLETIONS[name === 'resource' ? 'RESOURCE' : (option.valueName ?? '')];
    const spellings = [`--${name}`, ...(option.short === undefined ? [] : [`-${option.short}`])];
    const pattern = spellings.map(spelling => `${tool}:${spelling}`).join(' | ');
    return [`    ${pattern}) ${completion ?? ':'}; return ;;\n`];
  });
  return lines.join('');
}
