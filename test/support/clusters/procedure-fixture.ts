/** For tests of procedures: the shell on a simulated cluster of the nodes a, b and c, in its virtual time. */

import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Connection } from '../../../src/client/connection.ts';
import { formatText } from '../../../src/planning/change.ts';
import { readCib } from '../../../src/sim/steered-cluster.ts';
import type { CommandRunner } from '../../../src/system/ssh/host-command.ts';
import { connectToFile, createBench } from '../data/shell-fixture.ts';
import { interruptProcedures } from '../hosts/procedure-sweep.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

/** `db` has its primary on a, with `address`. `web` is on a, too. */
export const SERVICES = `node 1: a attributes master-store=30; node 2: b attributes master-store=20
node 3: c attributes master-store=10
primitive store ocf:pacemaker:Stateful op monitor interval=5s role=Promoted op monitor interval=6s role=Unpromoted
clone db store meta promotable=true
primitive address ocf:pacemaker:Dummy op monitor interval=10s
colocation address-with-db inf: address db:Promoted
order address-after-db Mandatory: db:promote address:start
primitive web ocf:pacemaker:Dummy op monitor interval=10s
location web-home web 50: a`;

interface Options {
  readonly runCommand?: CommandRunner;
  readonly environment?: Record<string, string>;
}

export function createProcedureBench(context: TestContext, statements: string, options: Options = {}) {
  const cluster = new ScriptedCluster();
  cluster.configure(statements);
  cluster.runs.length = 0;
  const state = {
    /** The node of the shell. */
    node: 'a',
    /** Called for each line of the output. */
    onLine: (_line: string): unknown => undefined,
  };
  const connection: Connection = {
    request: async request => cluster.request(cluster.node(state.node), request),
    onNotification: () => undefined,
    onClose: () => undefined,
    close: () => undefined,
  };
  let output = '';
  const bench = createBench(context, {
    runCommand: options.runCommand ?? (async () => ({ status: 127, output: '', errors: '' })),
    environment: { CIB_file: undefined, ...options.environment },
    writeOutput: text => {
      output += text;
      state.onLine(text.trim());
    },
    // A plan runs its command on a copy in a file.
    connect: async environment => (environment.CIB_file ? connectToFile(environment) : connection),
    clock: {
      sleep: async time => cluster.run(time),
      elapsedMs: () => cluster.world.queue.now,
      hostTime: () => ({ now: cluster.node(state.node).clock(), timeZone: () => 0 }),
    },
  });
  return Object.assign(state, {
    cluster,
    createShell: bench.createShell,
    takeErrors: bench.takeErrors,
    /** Executes a line, like `crm LINE`. `input` is its standard input. */
    crm: async (line: string, input?: string, { force = false } = {}) => {
      const shell = bench.createShell(input);
      Object.assign(shell.session.options, { checkFrequency: 'never', force });
      shell.session.isSingleCommand = true;
      output = '';
      const ok = await shell.executeLine(line);
      return { status: ok ? 0 : shell.session.failureStatus, output, errors: bench.takeErrors() };
    },
    readConfiguration: () => formatText(readCib(cluster.node(state.node)) ?? assert.fail('no CIB')),
    findPrimary: () =>
      [...'abc'].find(
        name => cluster.world.truth.roleOn('store', cluster.node(name).member.name) === 'promoted',
      ),
  });
}

/** The output after which a test kills the shell: it does not clean up. */
export const killAt = (pattern: RegExp) => (line: string) => {
  if (pattern.test(line)) throw new Error('killed');
};

export const interruptAt = (pattern: RegExp) => (line: string) => pattern.test(line) && interruptProcedures();
