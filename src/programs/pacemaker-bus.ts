/** The daemon `pacemaker-bus FOLDER`: the hub of the local bus, for the nodes that `FOLDER/bus.json` lists. */
import { join } from 'node:path';
import { exitNumber } from '../core/model/exit-code.ts';
import { readConfigurationFile } from '../host/configuration-file.ts';
import { Hub, QUORUM_CONFIGURATION } from '../host/local-bus/hub.ts';
import { exitOnUncaughtError, openNodeLog } from '../host/log.ts';
import { waitForDisks } from '../system/blocking-queue.ts';
import { defineCommand } from '../tools/shared/command-line.ts';
import { COMMON_OPTIONS, main, OUTPUT_GROUP, type Tool } from '../tools/shared/tool.ts';

/** The hub disconnects a process that has not answered for this long. */
const PEER_TIMEOUT_MS = 10_000;
/** After a restart of the hub, nodes have this long to reconnect before the missing ones count as lost. */
const RECONNECT_MS = 1000;

const definition = defineCommand({
  name: 'pacemaker-bus',
  summary: 'pacemaker-bus - connects several nodes on this host to a cluster',
  operands: 'FOLDER',
  groups: OUTPUT_GROUP,
  options: COMMON_OPTIONS,
  notes: 'FOLDER/bus.json lists the nodes.\n',
});

export const tool: Tool<typeof definition.options> = {
  definition,
  formats: ['text', 'xml'],
  perform: ({ operands: [folder = '.'] }) => runHub(folder),
};

/** Does not resolve: the process ends when it gets a signal. */
async function runHub(folder: string): Promise<never> {
  const quorum = readConfigurationFile(join(folder, 'bus.json'), 'bus configuration', QUORUM_CONFIGURATION);
  const log = openNodeLog({ folder, node: 'bus', daemon: 'pacemaker-bus' });
  exitOnUncaughtError(log);
  await waitForDisks();
  const hub = new Hub({
    quorum,
    peerTimeout: PEER_TIMEOUT_MS,
    reconnectTime: RECONNECT_MS,
    log: text => log.write('notice', text),
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      hub.close();
      process.exit(exitNumber('ok'));
    });
  }
  await hub.listen(join(folder, 'bus.socket'));
  return new Promise<never>(() => {});
}

if (import.meta.main) void main(tool);
