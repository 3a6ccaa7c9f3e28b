/** Runs a scenario without root, and names the limits of such a run. */
import type { Observation } from '../cluster.ts';
import { performScenario } from '../perform.ts';
import { loadRecording, RELEASES } from '../recordings.ts';
import { type AcceptedDifference, listSteps, type Scenario } from '../scenario.ts';
import { digestRealMetadata, findMetadataObstacle } from '../stand-ins.ts';
import { SimulatedCluster } from './simulated-cluster.ts';
import { splitWords, TOOLS } from './tools.ts';

/** These options run an agent or read a file on the host of the tool. */
const HOST_OPTIONS =
  /^--(?:force-\w+|validate|xml-file|xml-pipe|output-to|list-(?:installed|agents|standards))\b/;

/** The other commands of the shell use files, or open connections of their own. */
const SHELL_COMMANDS = /^crm (?:--force )?(?:configure|resource (?:start|stop|param))\b/;

/** Why the simulator cannot run a scenario, if it cannot. */
export function findReplayObstacle(scenario: Scenario): string | undefined {
  const instructions = listSteps(scenario).flatMap(step => step.instructions);
  if (instructions.some(({ verb }) => verb === 'shell')) return 'simulated hosts have no shell';
  if (scenario.quorum !== undefined) return 'the simulator does not read corosync.conf';
  for (const { verb, text } of instructions) {
    const [tool = '', ...words] = splitWords(text) ?? [];
    const isShell = tool === 'crm' && SHELL_COMMANDS.test(text.replace('-f -', scenario.input ?? ''));
    if (verb === 'tool' && !isShell && (!TOOLS.includes(tool) || words.some(word => HOST_OPTIONS.test(word))))
      return `this command needs a host: ${text}`;
  }
  const realAgent = /\b(?:ocf:(?!twin:|pacemaker:remote\b)|lsb:|systemd:|service:)\S+/.exec(
    `${scenario.configuration}\n${scenario.steps}`,
  );
  if (realAgent !== null) return `${realAgent[0]} is no stand-in`;
  const obstacle = findMetadataObstacle(scenario);
  if (obstacle !== undefined) return obstacle;
  const recording = RELEASES.map(release => loadRecording(scenario, release)).find(Boolean);
  return recording === undefined || recording.metadataDigest === digestRealMetadata(scenario)
    ? undefined
    : 'the installed agents have other metadata than those of the recording';
}

/** The facts that only real hosts have. */
export function listUnobserved(scenario: Scenario): readonly Omit<AcceptedDifference, 'row'>[] {
  const looks = listSteps(scenario).flatMap(({ instructions }, step) =>
    instructions.flatMap(({ verb }, index) =>
      verb === 'look' ? { step: new RegExp(`/${step}$`), fact: new RegExp(`^command ${index}\\b`) } : [],
    ),
  );
  const fromSystemd = /^call .* (?:LANG|JOURNAL_STREAM|SYSTEMD_EXEC_PID|SBD_\w+)$/;
  return [{ fact: /^host$/ }, { fact: fromSystemd, ours: /^\(absent\)$/ }, ...looks];
}

export async function replayScenario(
  scenario: Scenario,
  prepare?: (cluster: SimulatedCluster) => void,
): Promise<{ readonly observations: readonly Observation[]; readonly log: readonly string[] }> {
  const cluster = new SimulatedCluster(scenario);
  try {
    prepare?.(cluster);
    return { observations: await performScenario(scenario, cluster), log: cluster.log };
  } finally {
    cluster.remove();
  }
}
