/** One run of a procedure on simulated hosts: the possible faults, and the facts for the judge. */

import assert from 'node:assert/strict';
import { Checker } from '../../src/sim/world/checker.ts';
import type { CommandResult, Inspection } from '../support/hosts/procedure-judge.ts';
import { ProcedureSite } from '../support/hosts/procedure-site.ts';

/** Longer than the life of a mark. */
const REST_SECONDS = 60;

export class Trial extends ProcedureSite {
  /** The settings of administrators, as patterns of the configuration. */
  readonly choices = new Map<string, RegExp>();
  readonly manualHosts = new Set<string>();
  /** The nodes whose one fencing is the purpose of the command, or the result of a fault. */
  readonly dueFencings: string[] = [];
  readonly #concealments: string[] = [];
  readonly #brokenPromises = new Set<string>();
  #readsAtEvent = -1;

  constructor(count: number) {
    super(count);
    const checker = new Checker();
    checker.serviceChanged = () => {
      if (this.cluster.locate('web').length > 1) this.#brokenPromises.add('web has run twice');
      if (this.listPrimaries().length > 1) this.#brokenPromises.add('db has had two primaries');
    };
    this.cluster.world.addChecker(checker);
    this.onLine = line => {
      const isAction = /^(?:move|put|run:|fence|kill|cut|restore the) /.test(line);
      if (isAction && !this.listShown().some(text => text.endsWith('is running')))
        this.#concealments.push(`the health has no running procedure at "${line}"`);
    };
  }

  listPrimaries(): readonly string[] {
    return [...this.cluster.world.truth.activeOn('store')].flatMap(([node, role]) =>
      role === 'promoted' ? node : [],
    );
  }

  listDown(): readonly string[] {
    const isWebDown = this.cluster.locate('web').length === 0 && !this.choices.has('stop');
    return [...(isWebDown ? ['web'] : []), ...(this.listPrimaries().length === 0 ? ['db'] : [])];
  }

  /** The nodes in a standby that no administrator has chosen. */
  listTaken(): readonly string[] {
    const nodes = this.readStatus()?.nodes ?? [];
    return nodes.filter(({ name, standby }) => standby && !this.choices.has(name)).map(({ name }) => name);
  }

  /** Repeats a roll after the reboot of the last host that could run it. */
  async runToEnd(line: string): Promise<CommandResult> {
    const result = await this.crm(line);
    if (result.status !== 3) return result;
    this.cluster.run(15_000);
    for (const host of this.names) this.execute({ host, operation: { kind: 'start-cluster' } }, host);
    this.cluster.run(15_000);
    return this.crm(`${line} --continue`);
  }

  /** A command of the colleague. Its result must stay, if it has a name and a pattern. */
  async change(line: string, choice?: readonly [string, RegExp]): Promise<void> {
    const isConflict = /^node (?:standby|online)/.test(line) && this.listShown().length > 0;
    const { status, errors } = await this.runAsColleague(line);
    assert.ok(status === 0 || /does not answer|is not confirmed/.test(errors), errors);
    if (choice?.[1].test(this.readConfiguration())) this.choices.set(...choice);
    if (status === 0 && isConflict && !errors.includes('WARNING: "crm '))
      this.#concealments.push(`"${line}" has no warning`);
    this.pass(3);
  }

  pass(seconds: number): void {
    this.cluster.run(seconds * 1000);
    this.#readsAtEvent = this.reads;
  }

  async putIntoStandby(name: string): Promise<void> {
    if (!this.listTaken().includes(name))
      await this.change(`node standby ${name}`, [name, new RegExp(`: ${name} \\\\\n.*standby=on`)]);
  }

  lose(name: string): void {
    this.dueFencings.push(name);
    this.cluster.destroy(name);
    this.pass(15);
  }

  disableStartAtBoot(): void {
    for (const name of this.names) {
      this.host(name).startsAtBoot = false;
      this.manualHosts.add(name);
    }
  }

  async inspect(
    result: CommandResult | undefined,
    listMisses: () => readonly string[],
    bystander?: string,
  ): Promise<Inspection> {
    await this.endSuccessor();
    // No command can know of an event after its last look at the cluster.
    const isLate = this.#readsAtEvent === this.reads && this.injector.injected !== undefined;
    const hasMetEvent = Object.hasOwn(this.injector.events, this.injector.injected ?? '');
    const down = this.listDown().filter(id => id !== bystander || !hasMetEvent);
    const misses = isLate ? [] : [...listMisses(), ...down.map(id => `${id} is down`)];
    this.cluster.run(REST_SECONDS * 1000);
    const configuration = this.readConfiguration();
    const hasTraces = /cli-(?:roll|drain|switchover|delete)/.test(configuration);
    const isShown = this.listShown().length > 0;
    if (hasTraces ? !isShown : isShown && result?.status === 0)
      this.#concealments.push(`at the end, the health has ${isShown ? 'a' : 'no'} procedure`);
    const fencings = [...this.cluster.fenced];
    for (const name of this.dueFencings)
      if (fencings.includes(name)) fencings.splice(fencings.indexOf(name), 1);
    const hasFailed =
      result !== undefined &&
      [2, 130].includes(result.status) &&
      this.injector.steps.values().some(({ kind }) => kind === 'change');
    const lost = [...this.choices]
      .filter(([, pattern]) => !pattern.test(configuration))
      .map(([name]) => name);
    return {
      unsafeActions: this.unsafeActions,
      downServices: hasFailed && !isLate && !result.errors.includes('no service runs') ? this.listDown() : [],
      leftovers: this.#listLeftovers(configuration),
      fencings,
      misses: [...misses, ...(hasTraces ? ['its objects stay'] : [])],
      concealments: this.#concealments,
      changedChoices: [
        ...lost.map(name => `the setting "${name}" is gone`),
        ...[...this.manualHosts].flatMap(name =>
          this.host(name).startsAtBoot ? `${name} starts at boot` : [],
        ),
      ],
      brokenPromises: [
        ...this.#brokenPromises,
        ...fencings.flatMap(name =>
          this.host(name).defect === 'crash' ? [] : `${name} was fenced without need`,
        ),
        ...(lost.includes('note') ? ['a confirmed change is lost'] : []),
        // In maintenance mode, which none of these procedures chooses, the cluster must not fence.
        ...(this.readStatus()?.quorate &&
        !this.readStatus().options.maintenanceMode &&
        configuration.includes('stonith:') &&
        this.readStatus().nodes.some(node => node.unclean)
          ? ['a recovery has not ended']
          : []),
      ],
      fingerprint: [configuration, ...this.log, this.cluster.runs.length].join(),
      withheldServices: hasFailed && !isLate ? await this.#listWithheld() : [],
    };
  }

  #listLeftovers(configuration: string): readonly string[] {
    const stopped = this.cluster.fenced.filter(
      name => this.host(name).isOn && !this.cluster.node(name).isPowered,
    );
    return [
      ...(this.listTaken().length > 0 ? ['standby'] : []),
      ...(/cli-(?:drain|switchover)/.test(configuration) ? ['constraints'] : []),
      ...(configuration.includes('cli-roll') ? ['--abort'] : []),
      ...(stopped.length > 0 ? ['crm cluster '] : []),
    ];
  }

  /** Reverts the temporary changes of the procedure, and returns the services that run only then. */
  async #listWithheld(): Promise<readonly string[]> {
    const down = this.listDown();
    if (down.length === 0) return [];
    for (const name of this.listTaken()) await this.runAsColleague(`node online ${name}`);
    if (this.killed.includes('web b'))
      this.cluster.request(this.cluster.node('a'), {
        kind: 'controller',
        operation: 'refresh',
        resource: 'web',
        node: 'b',
        failuresOnly: true,
      });
    this.cluster.run(20_000);
    return down.filter(id => !this.listDown().includes(id));
  }
}
