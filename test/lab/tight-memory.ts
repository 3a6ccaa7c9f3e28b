/** Leaves a daemon of a lab host little memory for its further work. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Hosts } from './hosts.ts';

/** In the first version of control groups, memory has a hierarchy of its own, so a daemon stays in its unit. */
export const MEMORY_GROUPS = '/sys/fs/cgroup/memory';
const LIMIT = '64M';
/** The cache of a sparse file fills the group, so that the kernel has to reclaim each further page. */
const FILL = 'echo $$ >$0/cgroup.procs; truncate -s 200M $1; while cat $1 >/dev/null; do echo; sleep 1; done';

/** Returns the function that ends the shortage. */
export async function limitMemory(hosts: Hosts, host: string): Promise<() => Promise<void>> {
  const parent = join(MEMORY_GROUPS, /:memory:(.*)/.exec(readFileSync('/proc/self/cgroup', 'utf8'))[1]);
  const group = join(parent, `lab-${process.pid}-${host}`);
  mkdirSync(group);
  writeFileSync(`${group}/memory.limit_in_bytes`, LIMIT);
  moveProcesses(hosts.findUnitGroup(host, 'pacemaker'), group);
  const filler = spawn('sh', ['-c', FILL, group, join(hosts.sharedFolder, `filling-${host}`)]);
  const ended = once(filler, 'exit');
  await Promise.race([once(filler.stdout, 'data'), ended]);
  return async () => {
    filler.stdout.destroy();
    await ended;
    const shortages = Number(readFileSync(`${group}/memory.failcnt`, 'utf8'));
    moveProcesses(group, parent);
    rmdirSync(group);
    if (shortages === 0) throw new Error(`the memory of ${host} was never tight`);
  };
}

function moveProcesses(from: string, to: string): void {
  for (const pid of readFileSync(`${from}/cgroup.procs`, 'utf8').match(/\d+/g) ?? [])
    writeFileSync(`${to}/cgroup.procs`, pid);
}
