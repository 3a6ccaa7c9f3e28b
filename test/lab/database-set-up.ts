/** For the tests of the set-ups of Redis and Galera, on two hosts. */
import assert from 'node:assert/strict';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.ts';
import { type Hosts, waitUntil } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import { runCommand } from './shop.ts';

export async function createPair(hosts: Hosts): Promise<void> {
  await hosts.allowSsh();
  await hosts.executeOnAll(`dpkg --force-unsafe-io -i ${buildPresentPackage(hosts)}`);
  await hosts.execute('node1', 'crm cluster init -y -N node1 -N node2');
  await new Cluster(hosts).enableFencing();
  // The load average is that of all hosts together.
  await hosts.execute('node1', 'crm_attribute -n load-threshold -v 10000%');
}

export const findOther = (node: string): string => (node === 'node1' ? 'node2' : 'node1');

/** Returns the output. The output of `stateCommand` must stay the same on each host. */
export async function expectRefusal(
  hosts: Hosts,
  command: string,
  { reason, stateCommand }: { readonly reason: RegExp; readonly stateCommand: string },
): Promise<string> {
  const readState = () =>
    Promise.all([hosts.executeOnAll(`${stateCommand}; true`), hosts.execute('node1', 'crm configure show')]);
  const before = await readState();
  const { status, output, transcript } = await runCommand(hosts, 'node1', command);
  console.log(transcript);

  assert.equal(status, 1, transcript);
  assert.match(output, reason);
  assert.deepEqual(await readState(), before);
  return output;
}

/** The quoted commands with this beginning, each with the node at the start of its line. */
export function listRemedies(
  output: string,
  beginning: string,
): readonly (readonly [node: string, command: string])[] {
  const remedies = output.split('\n').flatMap(line => {
    const command = line.match(/(?<=")[^"]+(?=")/g)?.find(text => text.startsWith(beginning));
    return command === undefined ? [] : [[/node\d/.exec(line)?.[0] ?? 'node1', command] as const];
  });
  return remedies.length > 0 ? remedies : assert.fail(`no command with "${beginning}" in: ${output}`);
}

export async function followRemedies(hosts: Hosts, output: string, beginning: string): Promise<void> {
  for (const [node, command] of listRemedies(output, beginning))
    await hosts.execute(node, command.replace(/(?<=[ =])PASSWORD/, 'secret'));
}

/**
 * Counts the points at which a set-up can be killed: the start of each job that changes a host, and the end of each call of `program`
 * whose arguments match `pattern`. The point with the number in the file `halt` blocks.
 */
export async function installHalts(hosts: Hosts, calls: Readonly<Record<string, string>>): Promise<void> {
  await hosts.writeFile(
    '/usr/local/halt',
    `cd ${hosts.sharedFolder} && [ -e halt ] || exit 0
    [ "$(flock points sh -c 'echo >> points; wc -l < points')" != "$(cat halt)" ] || { touch halted; sleep 600; }\n`,
  );
  await hosts.writeFile(
    '/usr/local/halt-job',
    `job=$(cat)
    case $job in *'"step":"inspect"'*) ;; *) sh /usr/local/halt ;; esac
    exec <<END\n$job\nEND\n`,
  );
  await hosts.executeOnAll(
    `sed -i '1a [ "\${1:-}" != database-setup ] || . /usr/local/halt-job' /usr/lib/pacemaker-ts/bin/launch`,
  );
  for (const [program, pattern] of Object.entries(calls)) {
    const wrapper = `#!/bin/sh\n/usr/bin/${program} "$@" || exit\ncase "$*" in ${pattern}) sh /usr/local/halt >/dev/null 2>&1 ;; esac\n`;
    await hosts.writeFile(`/usr/sbin/${program}`, wrapper);
    await hosts.executeOnAll(`chmod +x /usr/sbin/${program}`);
  }
}

/** Kills the shell and its jobs at this point. Returns false if the command has fewer points, and has ended. */
export async function killAtPoint(hosts: Hosts, command: string, point: number): Promise<boolean> {
  const [halt = '', halted = '', points = ''] = ['halt', 'halted', 'points'].map(name =>
    join(hosts.sharedFolder, name),
  );
  writeFileSync(points, '');
  writeFileSync(halt, String(point));

  let hasEnded = false;
  const running = runCommand(hosts, 'node1', `sh -c 'echo $$ > /run/set-up.pid; exec ${command}'`).finally(
    () => {
      hasEnded = true;
    },
  );
  await waitUntil('the set-up halts or ends', async () => hasEnded || existsSync(halted), 300_000);
  const isHalted = existsSync(halted);
  rmSync(halt);
  rmSync(halted, { force: true });

  if (isHalted) {
    await hosts.execute('node1', 'kill -9 $(cat /run/set-up.pid)');
    await hosts.executeOnAll(`pkill -9 -f '[d]atabase-setup'; pkill -9 -fx 'sleep 600'; true`);
  }
  const { status, transcript } = await running;
  assert.equal(status, isHalted ? 137 : 0, transcript);
  return isHalted;
}
