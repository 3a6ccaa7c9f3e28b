/** The commands that `pacemakerd` runs for its clients, with random arguments. */
import type { Random } from '../../src/core/base/random.ts';
import { type ClientReply, parseClientRequest } from '../../src/core/messages/client.ts';
import { parseCommand } from '../../src/host/ipc/command-listener.ts';
import { runTool } from '../../src/programs/run-tool.ts';
import { localNow } from '../../src/system/clock.ts';
import { createFuzzCluster } from './fuzz-cluster.ts';
import { mutateBytes, ODD_TEXTS } from './mutation.ts';
import { watch } from './watch.ts';

const COMMANDS: readonly (readonly string[])[] = [
  ['cibadmin', '-Q', '-A', "//nvpair[@name='size']"],
  ['cibadmin', '-M', '-X', '<nvpair id="o-2" value="ignore"/>', '-o', 'crm_config'],
  [
    'cibadmin',
    '-C',
    '-o',
    'resources',
    '-X',
    '<primitive id="n" class="ocf" provider="heartbeat" type="Dummy"/>',
  ],
  ['cibadmin', '-D', '-X', '<rsc_order id="o1"/>'],
  ['crm_attribute', '-N', 'a', '-n', 'size', '-v', '5', '-l', 'forever'],
  ['crm_attribute', '-t', 'crm_config', '-P', '^(s|n).*', '-G'],
  ['crm_attribute', '-N', 'b', '-n', 'size', '-D', '-l', 'reboot'],
  ['attrd_updater', '-n', 'ping', '-U', 'value++', '-d', '5s'],
  ['attrd_updater', '-P', '^p', '-Q', '-A'],
  ['crm_node', '-l'],
  ['crm_node', '-N', '1'],
  ['crm_mon', '-1', '-Arf', '--include', 'bans:cli', '--node', 'a'],
  ['crm_resource', '--list-operations', '-N', 'a'],
  ['crm_resource', '--cleanup', '-N', 'a', '-n', 'monitor', '-I', '10s'],
  ['crmadmin', '--nodes=cluster', '-B'],
  ['stonith_admin', '-H', 'a', '-V'],
];

const IDENTITY = { user: 'root', groups: [], name: 'fuzz' };
const TIME_ZONE = [
  `zone_offset=${localNow().zoneOffset}`,
  ...(process.env.TZ === undefined ? [] : [`TZ=${process.env.TZ}`]),
];
const COMMANDS_PER_CLUSTER = 500;

export async function fuzzCommands(count: number, random: Random, problems: string[]): Promise<void> {
  let { cluster } = createFuzzCluster(problems);
  const client = {
    close: () => undefined,
    request: async (body: unknown): Promise<ClientReply> => {
      const parsed = parseClientRequest(body);
      if (!parsed.ok) return { ok: false, refusal: 'invalid', message: parsed.message };
      cluster.replies.length = 0;
      cluster.request('a', parsed.request);
      cluster.run(1000);
      return cluster.replies[0] ?? { ok: false, refusal: 'timeout', message: 'no reply' };
    },
  };
  for (let i = 0; i < count; i += 1) {
    if (i % COMMANDS_PER_CLUSTER === 0) ({ cluster } = createFuzzCluster(problems));
    const [name = '', ...args] = random.pick(COMMANDS);
    for (let changes = random.below(4); changes > 0; changes -= 1) changeArguments(args, random);
    const request = [name, args.length, ...args, ...TIME_ZONE].join('\0');
    const command = parseCommand(random.chance(0.05) ? mutateBytes(request, random) : request, IDENTITY);
    const start = performance.now();
    const result = await watch(
      problems,
      () => request,
      () => runTool(command, client),
    );
    const duration = performance.now() - start;
    if (duration > MAX_COMMAND_MS) problems.push(`${Math.round(duration)} ms for ${request}`);
    const crash = result?.output.find(({ text }) => /\n {4}at /.test(text));
    if (crash !== undefined) problems.push(`${crash.text.slice(0, 500)} for ${request}`);
  }
}

/** A command sends several requests, each of which has its own limit. */
const MAX_COMMAND_MS = 10_000;

function changeArguments(args: string[], random: Random): void {
  const index = random.below(args.length + 1);
  const text = random.pick([...ODD_TEXTS, ...COMMANDS.flat()]);
  if (random.chance(0.5)) args.splice(index, random.below(2), text);
  else args[index] = (args[index] ?? '') + text;
}
