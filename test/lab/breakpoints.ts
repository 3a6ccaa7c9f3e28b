/** Holds a process of a host at one step of its work, so that a fault can hit that step. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { Computers } from './postgresql.ts';

/** A link whose target is a pattern for `PROGRAM CALL ARGUMENT`. */
const BREAKPOINT = '/var/lib/breakpoint';
const REACHED = '/tmp/breakpoint-reached';
const RELEASED = '/tmp/breakpoint-released';

/** Some steps last only microseconds. This library holds a process before the call of the breakpoint. */
const LIBRARY = `#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>
static void hold(const char *call, const char *argument) {
  char pattern[256] = "", program[16], event[1024];
  int saved = errno;
  prctl(PR_GET_NAME, program);
  snprintf(event, sizeof event, "%s %s %s", program, call, argument);
  if (readlink("${BREAKPOINT}", pattern, 255) > 0 && !fnmatch(pattern, event, 0))
    for (symlink(pattern, "${REACHED}"); access("${RELEASED}", F_OK);) usleep(200000);
  errno = saved;
}
#define NEXT(name) ((typeof(&name))dlsym(RTLD_NEXT, #name))
__attribute__((constructor)) static void begin(int count, char **words) { if (count > 1) hold("exec", words[1]); }
int rename(const char *from, const char *to) { hold("rename", to); return NEXT(rename)(from, to); }
int unlink(const char *path) { hold("unlink", path); return NEXT(unlink)(path); }
int mkdir(const char *path, unsigned mode) { hold("mkdir", path); return NEXT(mkdir)(path, mode); }
`;

/** Only later processes load the library. */
export async function installBreakpoints(hosts: Computers, nodes: readonly string[]): Promise<void> {
  const [built, installed] = [join(hosts.sharedFolder, 'breakpoint.so'), '/usr/lib/breakpoint.so'];
  execFileSync('cc', ['-shared', '-fPIC', '-xc', '-o', built, '-'], { input: LIBRARY });
  const encoded = gzipSync(readFileSync(built)).toString('base64');
  for (const node of nodes)
    await hosts.execute(
      node,
      `echo ${encoded} | base64 -d | gunzip >${installed} && echo ${installed} >/etc/ld.so.preload`,
    );
}

/** The command that sets the breakpoint of a host, or removes it. A process that is held stays so. */
export const formatBreakpoint = (pattern = 'none'): string =>
  `ln -sfn '${pattern}' ${BREAKPOINT}; rm -f ${REACHED} ${RELEASED}`;

/** The command fails after a minute. */
export const formatWaitForBreakpoint = ({ pauseSeconds }: { readonly pauseSeconds: number }): string =>
  `timeout 60 sh -c 'until [ -L ${REACHED} ]; do sleep ${pauseSeconds}; done'`;

/** The command that removes the breakpoint, and lets the held processes continue. */
export const RELEASE_BREAKPOINT = `${formatBreakpoint()}; touch ${RELEASED}`;
