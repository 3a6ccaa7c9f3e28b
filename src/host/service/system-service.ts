/** A daemon that the init system has started: log, notifications, and permissions. */

import { symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describeError } from '../../core/base/failure.ts';
import type { NodePaths } from '../../core/model/node-paths.ts';
import { readHostOption } from '../../core/model/options/registry.ts';
import { hasTasksBesidesDisks, listStalls } from '../../system/blocking-queue.ts';
import { allowUser } from '../corosync/access.ts';
import type { Log } from '../log.ts';
import type { LogFile } from '../log-file.ts';
import { applyOwnCoreLimit, raiseCoreLimitOfAgents } from '../process/core-files.ts';
import { libc } from '../process/libc.ts';
import { protectFromOomKiller } from '../process/oom-score.ts';
import { parseResetOptions, prepareHostReset } from './host-reset.ts';
import { InitNotifier } from './init-notifier.ts';
import { Keeper } from './keeper.ts';
import { lockPrograms, trimHeapRegularly } from './memory.ts';
import { type ClusterAccount, dropPrivileges, findClusterAccount, prepareFolder } from './privileges.ts';
import type { SyslogWriter } from './syslog.ts';
import { openSystemLog } from './system-log.ts';
import { ignoreSentTraps } from './traps.ts';

export class SystemService {
  readonly log: Log;
  readonly logFile: LogFile | undefined;
  readonly syslog: SyslogWriter | undefined;
  /** The account of `pacemakerd`, if this process runs as root. */
  readonly account: ClusterAccount | undefined;
  readonly #paths: NodePaths;
  readonly #notifier = new InitNotifier(process.env);

  constructor(daemon: string, paths: NodePaths) {
    this.#paths = paths;
    ignoreSentTraps();
    raiseCoreLimitOfAgents();
    // `crm report` of crmsh finds a running cluster by this name at the start of a command line.
    if (daemon === 'pacemakerd') process.title = 'pacemaker-controld (part of pacemakerd)';
    // The name that `ps`, `pidof` and `killall` compare. Node.js calls its main thread "node-MainThread".
    writeFileSync('/proc/self/comm', daemon);
    this.account = process.getuid?.() === 0 ? findClusterAccount() : undefined;
    if (this.account !== undefined) {
      prepareFolder(dirname(paths.clientSocket), this.account, { admitsRoot: true });
      if (daemon === 'pacemakerd') linkOldSocketName(paths.clientSocket);
      try {
        prepareFolder(paths.logFolder, this.account);
        // The agents of containers create folders there, and mount them.
        prepareFolder(join(paths.logFolder, 'bundles'), this.account);
      } catch {
        // The disk is full or broken. The system log has all messages, too.
      }
    }
    const { log, file, syslog } = openSystemLog({ daemon, environment: process.env, owner: this.account });
    this.log = log;
    this.logFile = file;
    this.syslog = syslog;
    // In advance: the first call to a hanging Corosync blocks this thread.
    if (daemon === 'pacemakerd') log.write('notice', 'connecting to Corosync');
    // The usual exit waits for all threads, also for one that waits for a server.
    process.on('exit', status => (hasTasksBesidesDisks() || listStalls().length > 0) && libc()._exit(status));
  }

  /** Must precede `continueAsClusterUser`. */
  startKeeper(): Keeper | undefined {
    return this.#notifier.isStartedBySystemd ? Keeper.start(this.log) : undefined;
  }

  waitForPredecessor(): Promise<boolean> {
    return this.#notifier.waitForPredecessor();
  }

  ready(): void {
    this.#notifier.ready();
    if (process.getuid?.() === 0) this.#protectMemory();
    trimHeapRegularly();
  }

  /** As late as root's permissions allow, so that the libraries are loaded. */
  #protectMemory(): void {
    const [lockProblem, scoreProblem] = [lockPrograms(), protectFromOomKiller()];
    if (lockProblem !== undefined)
      this.log.write(
        'notice',
        `cannot lock the program in memory (${lockProblem}): without CAP_IPC_LOCK, a lack of memory slows a recovery`,
      );
    if (scoreProblem !== undefined)
      this.log.write(
        'notice',
        `cannot lower the OOM score (${scoreProblem}): without CAP_SYS_RESOURCE, a lack of memory can end this daemon`,
      );
  }

  /** Gives up root's permissions. Returns a function that resets the host. */
  async continueAsClusterUser(): Promise<() => void> {
    const resetHost = prepareHostReset(parseResetOptions(readHostOption('PCMK_panic_action', process.env)));
    if (this.account === undefined) return resetHost;
    const { cibFolder, eventFolder, schedulerInputFolder } = this.#paths;
    for (const folder of [cibFolder, eventFolder, schedulerInputFolder])
      this.#prepareDataFolder(folder, this.account);
    allowUser(this.account.uid);
    this.#protectMemory();
    await dropPrivileges(this.account);
    applyOwnCoreLimit();
    return resetHost;
  }

  /** A node continues without its disk, see `core/daemons/cib-manager/storage/disk.ts`. */
  #prepareDataFolder(folder: string, account: ClusterAccount): void {
    try {
      prepareFolder(folder, account, { withFiles: true });
    } catch (error) {
      const reason = describeError(error);
      this.log.write('err', `cannot prepare ${folder}: ${reason}`);
    }
  }
}

/** The agent of Checkmk reports on the cluster only while a socket has this name. After a stop, the link has no target. */
function linkOldSocketName(clientSocket: string): void {
  try {
    symlinkSync(basename(clientSocket), join(dirname(clientSocket), 'cib_ro'));
  } catch {
    // An earlier pacemakerd has created it.
  }
}
