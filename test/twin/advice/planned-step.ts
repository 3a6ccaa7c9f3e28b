/** Translates a step of a scenario to the change that an administrator would give to `--plan` or to the page. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listRows } from '../../../src/core/health/rows.ts';
import type { ScheduleInput } from '../../../src/core/scheduler/schedule.ts';
import { readClusterStatus } from '../../../src/core/status/read-cluster-status.ts';
import { reuseEqualBranches } from '../../../src/core/xml/edit.ts';
import type { XmlElement } from '../../../src/core/xml/element.ts';
import { formatXml } from '../../../src/core/xml/format.ts';
import type { Step as PlanStep } from '../../../src/planning/base/steps.ts';
import { readXml } from '../../../src/planning/planner.ts';
import { withTemporaryFolder } from '../../../src/system/temporary-folder.ts';
import type { Observation } from '../cluster.ts';
import { editCib } from '../configuration.ts';
import { runTool, splitWords, TOOLS } from '../replay/tools.ts';
import type { Instruction, Scenario, Step } from '../scenario.ts';

export interface PlannedStep {
  cib: XmlElement;
  readonly steps: PlanStep[];
  readonly lostNodes: string[];
  readonly failedResources: string[];
}

/** Returns `undefined` if no plan can express the step, such as the start of a node. */
export async function translateStep(
  scenario: Scenario,
  { instructions }: Step,
  input: ScheduleInput,
  { commands }: Observation,
): Promise<PlannedStep | undefined> {
  const planned: PlannedStep = { cib: input.cib, steps: [], lostNodes: [], failedResources: [] };
  for (const [index, instruction] of instructions.entries()) {
    const isRefused = (commands[index]?.status ?? 0) !== 0;
    if (!isRefused && !(await addInstruction(planned, instruction, scenario, input))) return undefined;
  }
  return planned;
}

async function addInstruction(
  planned: PlannedStep,
  instruction: Instruction,
  scenario: Scenario,
  input: ScheduleInput,
): Promise<boolean> {
  const [node = '', subject = '', ...details] = instruction.words;
  switch (instruction.verb) {
    case 'configure':
    case 'delete':
    case 'rename':
      planned.cib = editCib(planned.cib, instruction, scenario);
      return true;
    case 'tool':
      return addCommand(planned, instruction, input);
    case 'power-off':
      planned.lostNodes.push(...instruction.words);
      return true;
    case 'fail':
    case 'crash': {
      // An assumed failure is one of a monitor, on all nodes.
      const cells = listRows(readClusterStatus(input)).find(({ id }) => id === subject)?.cells ?? {};
      planned.failedResources.push(subject);
      return ['', 'monitor 1'].includes(details.join(' ')) && Object.keys(cells).join() === node;
    }
    case 'repair':
    case 'look':
      return true;
    default:
      return false;
  }
}

async function addCommand(planned: PlannedStep, { text, host = 'node1' }: Instruction, input: ScheduleInput) {
  const words = (splitWords(text) ?? []).map(word => ({ '-r': '--resource', '-N': '--node' })[word] ?? word);
  const read = (option: string) => (words.includes(option) ? words[words.indexOf(option) + 1] : undefined);
  const [tool] = words;
  const verb = (['cleanup', 'refresh', 'restart'] as const).find(name => words.includes(`--${name}`));
  if (tool === 'crm_resource' && verb !== undefined) {
    const resources = read('--resource') ?? readClusterStatus(input).resources.map(({ id }) => id);
    planned.steps.push(...[resources].flat().map(subject => ({ verb, subject, node: read('--node') })));
    return !words.includes('--operation');
  }
  if (tool === 'stonith_admin') {
    const [fenced, confirmed] = [read('--fence') ?? read('--reboot'), read('--confirm')];
    if (fenced !== undefined) planned.steps.push({ verb: 'fence', subject: fenced });
    else if (confirmed !== undefined) planned.steps.push({ verb: 'confirm', subject: confirmed });
    return (fenced ?? confirmed) !== undefined;
  }
  if (tool !== 'attrd_updater') return runOnCopy(planned, words, host);
  const [name, value] = [read('--name'), read('--update')];
  const target = ['--node', read('--node') ?? host, '--lifetime', 'reboot'];
  if (name === undefined || value === undefined || words.some(word => /^--(?:private|delay)/.test(word)))
    return false;
  return runOnCopy(planned, ['crm_attribute', ...target, '--name', name, '--update', value], host);
}

/** As `--plan` does. Returns false if the command needs a daemon. Other tools than those of the replay would change this machine. */
const runOnCopy = async (planned: PlannedStep, words: readonly string[], node: string): Promise<boolean> =>
  TOOLS.includes(words[0]) &&
  withTemporaryFolder(async folder => {
    const [file, text] = [join(folder, 'cib.xml'), formatXml(planned.cib)];
    writeFileSync(file, text);
    const environment = { CIB_file: file, PCMK_node_folder: folder, OCF_RESKEY_CRM_meta_on_node: node };
    const { status } = await runTool(words, environment, undefined);
    const changed = readFileSync(file, 'utf8');
    if (changed !== text) planned.cib = reuseEqualBranches(planned.cib, readXml(changed));
    return status === 0;
  });
