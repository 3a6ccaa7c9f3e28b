/** For tests of deletions: a database with a volume and an address, on the cluster of `procedure-fixture.ts`. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { ClientReply, ClientRequest } from '../../../src/core/messages/client.ts';
import { createProcedureBench } from './procedure-fixture.ts';

const PRIMITIVES = 'primitive volume ocf:pacemaker:Dummy; primitive database ocf:pacemaker:Dummy';
export const GROUP = 'group archive volume database';

export function startDatabase(context: TestContext, statements: string) {
  const bench = createProcedureBench(context, `${PRIMITIVES}; ${statements}`);
  bench.cluster.durationsMs.set('database stop', 5000).set('volume stop', 2000);
  return bench;
}

export const ADDRESS = 'primitive address ocf:pacemaker:Dummy';
export const SHOP = `${ADDRESS}; group shop volume address database`;
export const DELETE = 'configure delete --force address';

/** The stop of `address` takes 20 s. */
export function startShop(context: TestContext, statements = SHOP) {
  const bench = startDatabase(context, statements);
  const { cluster } = bench;
  cluster.durationsMs.set('address stop', 20_000).set('address start', 3000);
  const [before, send] = [bench.readConfiguration(), cluster.request.bind(cluster)];
  /** The requests of the shell go through `handle`. */
  const intercept = (
    handle: (request: ClientRequest, pass: (user?: string) => ClientReply) => ClientReply,
  ): void => {
    cluster.request = (node, request) => handle(request, user => send(node, request, user));
  };
  const listActions = () => cluster.runs.map(({ action, service }) => `${action} ${service}`);
  return Object.assign(bench, {
    before,
    intercept,
    listActions,
    duringStop: (disturb: () => unknown) =>
      intercept((_request, pass) => {
        if (cluster.runs.length === 0) return pass();
        cluster.request = send;
        disturb();
        return pass();
      }),
    expectAsBefore: () => {
      cluster.run(10_000);
      assert.deepEqual(listActions(), ['stop address', 'start address']);
      assert.equal(bench.readConfiguration(), before);
    },
  });
}
