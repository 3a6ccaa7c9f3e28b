import { parseInteger } from '../core/base/integer.ts';
import { ALL_EXIT_CODES, describeExitNumber } from '../core/model/exit-code.ts';
import {
  ALL_LEGACY_CODES,
  ALL_STANDARD_CODES,
  describeLegacyCode,
  describeStandardCode,
  type ResultCode,
} from '../core/model/result-codes.ts';
import { OUTPUT_SCHEMAS } from '../core/report/schema-versions.ts';
import { element } from '../core/xml/element.ts';
import { defineCommand, findLastOption, UsageError } from './shared/command-line.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Tool } from './shared/tool.ts';

const definition = defineCommand({
  name: 'crm_error',
  summary: "crm_error - describe the numbers of Pacemaker's errors and exit codes",
  operands: '[-- CODE…]',
  groups: OUTPUT_GROUP,
  options: {
    ...COMMON_OPTIONS,
    name: { short: 'n', takes: 'nothing', help: 'Show the name in the source code, too' },
    list: {
      short: 'l',
      takes: 'nothing',
      help: 'Show all codes of the selected kind (default if no CODE is given)',
    },
    exit: { short: 'X', takes: 'nothing', help: 'The codes are exit codes of commands' },
    rc: { short: 'r', takes: 'nothing', help: 'The codes are standard return codes, as in log messages' },
  },
  notes: 'Without --exit and --rc, the codes are those that older functions return.',
});

type CodeKind = 'exit' | 'rc' | 'legacy';

const CODES: Readonly<
  Record<CodeKind, { readonly all: readonly ResultCode[]; readonly describe: (code: number) => ResultCode }>
> = {
  exit: { all: ALL_EXIT_CODES, describe: describeExitNumber },
  rc: { all: ALL_STANDARD_CODES, describe: describeStandardCode },
  legacy: { all: ALL_LEGACY_CODES, describe: describeLegacyCode },
};

/** Only a host with the schemas of Pacemaker 3.0.2 lists the codes that are new there. */
const NEWEST_CODES = /^(?:CRM_EX_NO_DC|pcmk_rc_(?:no_dc|ipc_more|cs_internal|digest_mismatch))$/;

function parseCode(text: string): number {
  const code = parseInteger(text);
  if (code === undefined) throw new UsageError(`Invalid code: ${text}`);
  return code;
}

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: ({ values, givenOptions, operands }, report) => {
    const { all, describe } = CODES[findLastOption(givenOptions, ['exit', 'rc']) ?? 'legacy'];
    const isList = values.list || operands.length === 0;
    const listed = report.hasSchema(OUTPUT_SCHEMAS['pacemaker-3.0.2'])
      ? all
      : all.filter(({ name = '' }) => !NEWEST_CODES.test(name));
    const codes = isList ? listed : operands.map(operand => describe(parseCode(operand)));
    for (const code of codes) {
      report.line(
        isList || values.verbose > 0 ? formatRow(code, values.name) : formatPhrase(code, values.name),
      );
      report.xml(formatElement(code, values.name));
    }
    return 'ok';
  },
};

const UNKNOWN_NAME = 'Unknown';
/** Width of the longest name. */
const NAME_WIDTH = 27;

function formatRow({ code, name = UNKNOWN_NAME, description }: ResultCode, showsName: boolean): string {
  const text = showsName ? `${name.padEnd(NAME_WIDTH)} ${description}` : description;
  return `${String(code).padStart(5)}: ${text}`;
}

const formatPhrase = ({ name = UNKNOWN_NAME, description }: ResultCode, showsName: boolean): string =>
  showsName ? `${name} - ${description}` : description;

const formatElement = ({ code, name = UNKNOWN_NAME, description }: ResultCode, showsName: boolean) =>
  element('result-code', { code, ...(showsName ? { name } : {}), description });

if (import.meta.main) void main(tool);
