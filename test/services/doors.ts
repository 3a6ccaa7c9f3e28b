/** Runs a command through one of the doors of a simulated site. */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import timers from 'node:timers/promises';
import { LastingConnection } from '../../src/client/lasting-connection.ts';
import { openConnection } from '../../src/client/open.ts';
import type { XmlElement } from '../../src/core/xml/element.ts';
import { formatXml } from '../../src/core/xml/format.ts';
import { runTool } from '../../src/crmsh/cib/tool.ts';
import { Shell } from '../../src/crmsh/shell/shell.ts';
import { readXml } from '../../src/planning/planner.ts';
import { KEY, type SimulatedServer, startServer } from '../support/clusters/simulated-server.ts';
import { createTestFolder } from '../support/hosts/test-folder.ts';
import { createTestSession } from '../support/hosts/test-session.ts';
import type { Call, Door } from './columns.ts';
import { CHANGING_ACTION, type Site } from './site.ts';

export interface Answer {
  readonly ok: boolean;
  readonly text: string;
  /** Those of a plan, as in `start svc on a`. */
  readonly actions: readonly string[];
}

const NO_ANSWER = { status: 255, output: '', errors: 'no answer' };
const MAX_PAUSE_MS = 1000;
const waitInRealTime = timers.setTimeout;

/** The tools and the server have no parameter for their clock and their socket. Both lead to the present site until the test ends. */
export function redirectProcess(context: TestContext, getSite: () => Site | undefined): void {
  // The mocks of `node:test` would record each of the many calls.
  const replace = (object: object, name: string, value: unknown): void => {
    const original = object[name];
    object[name] = value;
    context.after(() => {
      object[name] = original;
      syncBuiltinESMExports();
    });
  };

  replace(Date, 'now', () => getSite()?.now() ?? 0);
  replace(performance, 'now', () => getSite()?.cluster.world.queue.now ?? 0);
  replace(timers, 'setTimeout', async (time: number, value: unknown, options: object) => {
    // A long pause is the time limit of a race, and must not pass.
    if (time > MAX_PAUSE_MS) return waitInRealTime(600_000, value, { ...options, ref: false });
    await timers.setImmediate();
    getSite().cluster.run(time);
  });
  replace(LastingConnection, 'open', async () => ({
    request: async request => getSite().cluster.request(getSite().cluster.node('a'), request, 'root', 'crm'),
    onNotification: () => undefined,
    onClose: () => undefined,
    close: () => undefined,
  }));
  syncBuiltinESMExports();
}

export class Doors {
  readonly #context: TestContext;
  readonly #site: Site;
  readonly #folder: string;
  #server: SimulatedServer | undefined;
  #monitored: { readonly cib: XmlElement; readonly line: string } | undefined;

  constructor(context: TestContext, site: Site) {
    this.#context = context;
    this.#site = site;
    this.#folder = createTestFolder(context);
  }

  /** Runs the call in the shell if the door lacks it, and lets the cluster settle. */
  async run(call: Call, door: Door = 'crm'): Promise<Answer> {
    const answer = await this.#send(call, call[door] === undefined ? 'crm' : door, { isPlan: false });
    this.#site.settle();
    return answer;
  }

  plan(call: Call, door: 'crm' | 'api'): Promise<Answer> {
    return this.#send(call, door, { isPlan: true });
  }

  /** The line of the monitoring, unless it is green. */
  async readWarning(): Promise<string | undefined> {
    const cib = this.#site.readCib();
    if (this.#monitored?.cib !== cib)
      this.#monitored = { cib, line: (await this.#runProgram('crm_mon', '-s')).text.trim() };
    return this.#monitored.line.startsWith('CLUSTER OK') ? undefined : this.#monitored.line;
  }

  async #send(call: Call, door: Door, { isPlan }: { readonly isPlan: boolean }): Promise<Answer> {
    const { here, there, row } = this.#site;
    const file = join(this.#folder, call.crm.startsWith('cluster') ? 'backup' : 'export');
    const words = { HERE: here, THERE: there, PROGRAM: row.program, ADDRESS: row.address, FILE: file };
    const line = call[door].replace(/HERE|THERE|PROGRAM|ADDRESS|FILE/g, name => words[name]);

    if (door === 'pcs') return this.#runPcs(line);
    if (door === 'api') return this.#post(isPlan ? `${line}${line.includes('?') ? '&' : '?'}plan` : line);
    return this.#runProgram(door, isPlan ? `${line} --plan` : line);
  }

  async #runProgram(program: 'crm' | 'crm_resource' | 'crm_mon', line: string): Promise<Answer> {
    const { hosts, cluster } = this.#site;
    // The fake hosts have no PostgreSQL.
    const runCommand = command => Promise.try(() => hosts.execute(command, 'a')).catch(() => NO_ANSWER);
    const loadWriteContext = async () => ({ validate: () => [] });
    const { session, takeOutput, takeErrors } = createTestSession(runCommand, {
      environment: { HOME: this.#folder },
      connect: async environment =>
        (await openConnection({ environment, name: 'crm', loadWriteContext })).connection,
      clock: {
        sleep: async time => cluster.run(time),
        elapsedMs: () => cluster.world.queue.now,
        hostTime: () => ({ now: this.#site.now(), timeZone: () => 0 }),
      },
    });
    session.options.checkFrequency = 'never';
    session.isSingleCommand = true;

    const shell = new Shell(session);
    const ok =
      program === 'crm'
        ? (await shell.executeWords(line.split(' '))) && (await shell.leaveAllLevels())
        : await runTool(session, program, line.split(' '));
    const text = takeOutput() + takeErrors();
    const listed = text.match(/(?<=^ {2})\S+ \S+ on \w$/gm) ?? [];
    return { ok, text, actions: listed.filter(action => CHANGING_ACTION.test(action.split(' ')[0])) };
  }

  async #request(method: string, path: string) {
    this.#server ??= await startServer(this.#context, this.#site.cluster);
    const headers = { Authorization: `Bearer ${KEY}` };
    const pending = this.#server.app.request(`/api/v1/${path}`, { method, headers });
    while (!(await Promise.race([pending, waitInRealTime(50)]))) this.#site.cluster.run(250);

    const response = await pending;
    return { status: response.status, body: await response.json() };
  }

  async #post(path: string): Promise<Answer> {
    const { status, body } = await this.#request('POST', path);
    let { run } = body;
    while (run?.state === 'running') {
      await timers.setTimeout(500);
      run = (await this.#request('GET', `procedures/${run.id}`)).body;
    }

    const isRefused = status >= 300 || body.refusals?.length > 0 || body.plan?.problems.length > 0;
    const ok = !isRefused && (run?.state ?? 'done') === 'done';
    const actions = (body.plan?.actions ?? [])
      .filter(({ operation }) => CHANGING_ACTION.test(operation))
      .map(({ operation, resource, node }) => `${operation} ${resource} on ${node}`);
    return { ok, actions, text: JSON.stringify(run?.lines ?? (ok ? body.plan.risks : body)) };
  }

  /** pcs edits a copy of the CIB, whose configuration then replaces that of the cluster. */
  #runPcs(line: string): Answer {
    const file = join(this.#folder, 'cib.xml');
    writeFileSync(file, formatXml(this.#site.readCib()));
    const { status, stdout, stderr } = spawnSync('pcs', ['-f', file, ...line.split(' ')], {
      encoding: 'utf8',
    });
    if (status === 0) this.#site.replaceConfiguration(readXml(readFileSync(file, 'utf8')));
    return { ok: status === 0, text: `${stdout}${stderr}`, actions: [] };
  }
}
