/** The functions and methods that may make synchronous calls, by their file. `*` stands for all. */
type Declarations = Readonly<Record<string, string>>;

/** They run before a daemon is ready, or only in a tool. Their callers must be listed, too. */
export const AT_START: Declarations = {
  'host/agents/resolve.ts': 'checkProgram findUnit isAccessible',
  'host/configuration-file.ts': '*',
  'host/disk/cib-folder.ts': 'load #read readText',
  'host/event-store.ts': 'read beginAgain',
  'host/executor/executor-listener.ts': 'listen',
  'host/find-cluster.ts': '*',
  'host/log.ts': 'openNodeLog createFolder',
  'host/node-configuration.ts': '*',
  'host/scheduler/worker-program.ts': 'readShared loadBundle loadWorkerProgram',
  'host/service/daemon-service.ts': '*',
  'host/service/keeper.ts': 'start',
  'host/service/privileges.ts': '*',
  'host/service/system-service.ts': 'constructor continueAsClusterUser #prepareDataFolder linkOldSocketName',
  'programs/pacemaker-bus.ts': 'tool runHub',
  'programs/pacemaker-execd.ts': 'tool runExecutor',
  'programs/pacemaker-login.ts': '*',
  'programs/pacemaker-remoted.ts': 'tool runRemoted loadContainerSettings',
  'programs/pacemaker-web.ts': 'tool findAddress',
  'programs/pacemakerd.ts': 'tool runPacemakerd stopRunning',
  'web/ended-sessions.ts': 'openEndedSessions readSessions',
  'web/history.ts': 'constructor readJournal',
  'web/server.ts': 'startServer createServices createTlsServer readAddress readSecret replacePrivateFile',
};

/** A daemon may call them at any time. So may a call that names its path under `/proc`, `/sys` or `/run`. */
export const NEVER_BLOCKED: Declarations = {
  // Files in memory: /run, /dev/shm, /proc and /sys.
  'host/agents/agent-log.ts': '*',
  'host/agents/systemd-unit.ts': 'writeDropIn hasOverride removeDropIn',
  'host/agents/systemd-variables.ts': 'write remove',
  'host/ipc/socket-path.ts': '*',
  'host/libqb/root-access.ts': '*',
  'host/record-folder.ts': '*',
  'host/sbd/sbd-status.ts': '*',
  'host/service/host-reset.ts': '*',
  'host/process/oom-score.ts': '*',
  'host/watch/host-changes.ts': 'watchMounts',
  'host/watch/mount-table.ts': 'readMountTable',
  'system/process-table.ts': '*',
  'system/restart-mark.ts': '*',

  // The program's own files: read once, or checked once after an upgrade.
  'host/executor/installation.ts': '*',
  'system/project-folder.ts': '*',
  'system/schema/read-grammar.ts': 'loadSchemaFiles',
  // A bundle contains these files, so only a run from the source reads them.
  'system/ssh/shell-files.ts': 'readText',

  // The folder of a node on the local bus, which also takes the place of /run.
  'client/open.ts': 'listSubfolders',
  'system/platform/linux.ts': '*',
  'system/platform/posix.ts': '*',
  'system/platform/process-groups.ts': '*',
  'host/local-bus/bus-client.ts': 'identifySocket',
  'tools/shared/node-folders.ts': '*',

  // Only in the demo.
  'host/ipc/peer-credentials.ts': 'identifyOwner',
  'system/node-processes.ts': 'killNodeProcesses',

  // Daemons do not take the branch that blocks.
  'host/agents/resolve.ts': 'resolveAgent',
  'system/input-file.ts': 'unpackInBackground',
  'system/ssh/run-command.ts': 'closeConnections',
  'tools/monitor/print-xml.ts': 'xmlTool',
  'tools/shared/tool.ts': 'executeTool',

  // Declarations of native functions.
  'host/ipc/accounts.ts': 'load',
  'host/process/libc.ts': 'load',

  // Short pauses at the end of the process.
  'host/corosync/stop-corosync.ts': 'blockThread',
  'host/log-file.ts': 'flush',
};
