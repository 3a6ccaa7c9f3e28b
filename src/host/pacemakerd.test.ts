import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { createTestFolder } from '../../test/support/hosts/test-folder.ts';
import type { ExitOutcome } from '../core/daemons/contract.ts';
import { nodeId, nodeName } from '../core/model/names.ts';
import { pathsOf } from '../core/model/node-paths.ts';
import { createRestartMark } from '../system/restart-mark.ts';
import { Log } from './log.ts';
import { Pacemakerd } from './pacemakerd.ts';

const ignore = (): undefined => undefined;

/** Stops a node whose cluster layer reports no membership. After two seconds, that layer forces a restart. */
async function stopWithoutMembership(
  context: TestContext,
  { isRestart }: { readonly isRestart: boolean },
): Promise<ExitOutcome> {
  const folder = createTestFolder(context);
  const paths = pathsOf(folder);
  createRestartMark(paths);
  const { promise, resolve } = Promise.withResolvers<ExitOutcome>();
  let isClosed = false;
  const daemon = new Pacemakerd({
    configuration: { folder, paths, localBus: undefined, logLevel: 'info' },
    cluster: {
      node: { id: nodeId('1'), name: nodeName('node1') },
      boot: 'boot',
      infrastructure: 'local-bus',
      join: ({ replaced }) => {
        void sleep(2000).then(() => isClosed || replaced('the test ends'));
        const close = (): void => {
          isClosed = true;
        };
        return { multicast: ignore, send: ignore, protocolOf: ignore, close };
      },
    },
    log: new Log([]),
    disk: { load: () => ({ problems: [] }), store: async () => undefined },
    isRestart,
    validate: () => [],
    runCommand: ignore,
    stopServicesAtOnce: ignore,
    requestExecutor: ignore,
    exit: resolve,
  });
  await daemon.start();
  daemon.shutDown();
  return promise;
}

test('a node that has never had a membership stops at once, unless an earlier process may have joined', async context => {
  const [first, later] = await Promise.all(
    [false, true].map(isRestart => stopWithoutMembership(context, { isRestart })),
  );
  assert.equal(first, 'stopped');
  assert.equal(later, 'restart');
});
