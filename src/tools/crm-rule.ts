import { idIndexOf } from '../core/cib/id-index.ts';
import type { RuleStatus } from '../core/cib/rules/context.ts';
import { refersToItself } from '../core/cib/rules/cycles.ts';
import { evaluateDateExpression } from '../core/cib/rules/date-expression.ts';
import { sectionOf } from '../core/cib/sections.ts';
import type { ZonedTime } from '../core/model/calendar.ts';
import { type ExitCode, exitNumber } from '../core/model/exit-code.ts';
import { parseZonedTime } from '../core/model/iso8601.ts';
import { attribute, child, element, idOf, walk, type XmlElement } from '../core/xml/element.ts';
import { localNow } from '../system/clock.ts';
import { defineCommand } from './shared/command-line.ts';
import { withCib } from './shared/session.ts';
import {
  COMMON_OPTIONS,
  type Invocation,
  main,
  OUTPUT_GROUP,
  type Report,
  type Tool,
  ToolError,
} from './shared/tool.ts';
import { formatParseError, readInput } from './shared/xml-input.ts';

const definition = defineCommand({
  name: 'crm_rule',
  summary: 'crm_rule - check whether the rule of a constraint is in effect',
  groups: {
    ...OUTPUT_GROUP,
    modes: { title: 'Modes', helpTopic: 'modes of operation' },
    data: { title: 'Data', helpTopic: 'data options' },
    additional: { title: 'Additional Options', helpTopic: 'additional options' },
  },
  options: {
    ...COMMON_OPTIONS,
    check: {
      short: 'c',
      takes: 'nothing',
      group: 'modes',
      help: 'Check whether a rule is in effect (required)',
    },
    'xml-text': {
      short: 'X',
      takes: 'value',
      valueName: 'XML',
      group: 'data',
      help: 'Search the rules in this CIB, or "-" for standard input (default: the CIB of the cluster)',
    },
    date: {
      short: 'd',
      takes: 'value',
      group: 'additional',
      help: 'Time for which the rule is checked, as for iso8601 (default: now)',
    },
    rule: {
      short: 'r',
      takes: 'values',
      valueName: 'ID',
      group: 'additional',
      help: 'Id of the rule; can be repeated (required)',
    },
  },
  notes:
    'Exit codes: 0 in effect, 110 expired, 111 not yet in effect, 113 not satisfied at this time, 105 no such rule, 3 the rule cannot be checked. Only rules with a single date expression can be checked; a date_spec must contain years.',
});

export const tool: Tool<typeof definition.options> = {
  definition,
  perform: async ({ values }, report, invocation) => {
    const { check, rule: ids, date, 'xml-text': xml } = values;
    if (!check) throw new ToolError('usage', 'No mode operation given');
    if (ids.length === 0) throw new ToolError('usage', '--check requires use of --rule=');
    const time = date === undefined ? localNow() : parseZonedTime(date, localNow());
    if (time === undefined) throw new ToolError('bad-data', `Invalid date specified: '${date}'`);
    const cib = await readCib(xml, invocation);
    let exit: ExitCode = 'ok';
    for (const id of ids) {
      const result = checkRule(cib, id, time);
      printResult(report, id, result);
      if (result.exit !== 'ok') exit = result.exit;
    }
    return exit;
  },
};

async function readCib(xml: string | undefined, invocation: Invocation): Promise<XmlElement> {
  const input = readInput({
    'xml-file': undefined,
    'xml-text': xml === '-' ? undefined : xml,
    'xml-pipe': xml === '-',
  });
  if (input === undefined) return withCib('crm_rule', invocation, session => session.queryCib());
  if (input.parsed.ok) return input.parsed.root;
  if (xml === '-') invocation.writeError(formatParseError(input));
  const source = xml === '-' ? 'from STDIN' : `string: ${xml}`;
  throw new ToolError('bad-data', `Couldn't parse input ${source}`);
}

interface RuleCheck {
  readonly exit: ExitCode;
  /** The text after `Rule ID`, or the reason why the rule cannot be checked. */
  readonly predicate: string;
  readonly isError?: true;
}

const createError = (exit: ExitCode, predicate: string): RuleCheck => ({ exit, predicate, isError: true });

function checkRule(cib: XmlElement, id: string, { time, zoneOffset }: ZonedTime): RuleCheck {
  const rule = sectionOf(cib, 'constraints') && findRule(cib, id);
  if (rule === undefined) return createError('no-such-object', 'Rule not found');
  if (refersToItself(rule, idIndexOf(cib))) return RESULTS.unsatisfied;

  const [expression, ...others] = [...walk(rule)].filter(({ name }) => name === 'date_expression');
  if (expression === undefined) return createError('unimplemented', 'Rule does not have a date expression');
  if (others.length > 0) return createError('unimplemented', 'Rule has more than one date expression');
  const isSpec = attribute(expression, 'operation') === 'date_spec';
  const spec = child(expression, 'date_spec');
  if (isSpec && (spec === undefined || attribute(spec, 'years') === undefined)) {
    return createError('unimplemented', 'Rule must either not use date_spec, or use date_spec with years=');
  }
  const { status } = evaluateDateExpression(expression, { now: time, zoneOffset });
  return status === 'satisfied' && !isSpec ? IN_RANGE : RESULTS[status];
}

const IN_RANGE: RuleCheck = { exit: 'ok', predicate: 'is still in effect' };

const RESULTS: Readonly<Record<RuleStatus, RuleCheck>> = {
  satisfied: { exit: 'ok', predicate: 'satisfies conditions' },
  unsatisfied: { exit: 'unsatisfied', predicate: 'does not satisfy conditions' },
  before: { exit: 'not-yet-in-effect', predicate: 'has not yet taken effect' },
  after: { exit: 'expired', predicate: 'is expired' },
  invalid: createError('config', 'Error parsing rule'),
};

const findRule = (cib: XmlElement, id: string): XmlElement | undefined =>
  [...walk(cib)].find(part => part.name === 'rule' && idOf(part) === id);

function printResult(report: Report, id: string, { exit, predicate, isError }: RuleCheck): void {
  report.xml(element('rule-check', { 'rule-id': id, rc: exitNumber(exit) }));
  if (isError)
    report.error(`Could not determine whether rule ${id} is in effect: ${predicate}`, { bare: true });
  else report.line(`Rule ${id} ${predicate}`);
}

if (import.meta.main) void main(tool);
