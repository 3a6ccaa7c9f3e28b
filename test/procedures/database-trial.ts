/** One run of the set-up of a database with a fault, and then its repetition. */
import { listProcedures } from '../../src/core/cib/procedure-records.ts';
import { formatText } from '../../src/planning/change.ts';
import { inject } from '../support/clusters/paper-cluster.ts';
import { NOW, type PaperHosts } from '../support/hosts/paper-hosts.ts';
import type { CommandResult, Inspection } from '../support/hosts/procedure-judge.ts';
import { Injector, type SweptHosts } from '../support/hosts/procedure-sweep.ts';

export interface DatabaseTrial {
  readonly hosts: PaperHosts;
  /** Of the script, and of its clone. */
  readonly id: string;
  readonly command: string;
  /** The command in its mark, if that is not the script of the id. */
  readonly markedCommand?: string;
  /** The command that completes the set-up. It is another one only if an event has brought data that the first does not name. */
  readonly selectRepetition?: () => string;
  readonly events: SweptHosts['events'];
  /** Whether the present state of the hosts forbids this change. */
  readonly isUnsafe: (change: string) => boolean;
  /** The data that are gone, and the parts of the goal that are not reached. */
  readonly listLosses: () => readonly string[];
  readonly listMisses: () => readonly string[];
  /** The hosts whose server has run at the begin, and does not. */
  readonly listStopped: () => readonly string[];
  /** Lets a host that was off boot. */
  readonly boot?: (name: string) => void;
}

/** The shell runs on a, so that host is never lost. */
const REMOTE_NODES = ['b', 'c'];

function createCommonEvents({ hosts, command }: DatabaseTrial): SweptHosts['events'] {
  const loseHost = (name: string) => () => {
    hosts.offHosts.add(name);
    hosts.cib = inject(hosts.cib, { nodesDown: [name] }, NOW);
  };
  return {
    ...Object.fromEntries(REMOTE_NODES.map(name => [`the loss of ${name}`, loseHost(name)])),
    "a colleague's same command": () => hosts.crm(command, { injector: new Injector() }),
  };
}

/** No procedure can notice a change between its check and its action, so an event waits for the next read of the CIB. */
function deferEvents(hosts: PaperHosts, events: SweptHosts['events']): SweptHosts['events'] {
  const defer = (event: () => unknown) => () => {
    hosts.beforeQuery = () => {
      hosts.beforeQuery = () => undefined;
      return event();
    };
  };
  return Object.fromEntries(Object.entries(events).map(([name, event]) => [name, defer(event)]));
}

async function repeatSetUp(trial: DatabaseTrial): Promise<readonly string[]> {
  const { hosts, command, selectRepetition, boot } = trial;
  for (const name of hosts.offHosts) {
    hosts.offHosts.delete(name);
    hosts.cib = inject(hosts.cib, { nodesUp: [name] }, NOW);
    boot?.(name);
  }
  hosts.settle();

  const { status, errors } = await hosts.crm(selectRepetition?.() ?? command, { injector: new Injector() });
  hosts.settle();
  const marks = listProcedures(hosts.cib, NOW).map(mark => `the mark of "${mark.command}" stays`);
  const problems = [
    ...(status === 0 ? [] : [errors]),
    ...trial.listMisses(),
    ...trial.listLosses(),
    ...marks,
  ];
  return problems.map(problem => `after the repetition: ${problem}`);
}

export function sweepSetUp(trial: DatabaseTrial, injector: Injector): SweptHosts {
  const { hosts, id, command, markedCommand = `crm script run ${id}` } = trial;
  const unsafeActions: string[] = [];
  const unmarkedChanges: string[] = [];
  const isMarked = (): boolean => listProcedures(hosts.cib, NOW).some(mark => mark.command === markedCommand);
  hosts.beforeChange = change => {
    if (trial.isUnsafe(change)) unsafeActions.push(change);
    if (!isMarked() && !change.endsWith('clean up')) unmarkedChanges.push(change);
  };

  const inspect = async (result: CommandResult | undefined): Promise<Inspection> => {
    hosts.beforeQuery = () => undefined;
    // The procedure also runs if its mark cannot be written, and the command of a colleague deletes the mark until its renewal.
    const mayLackMark = /colleague/.test(injector.injected ?? '') || /mark$/.test(injector.faultyStep ?? '');
    const concealments = [
      ...unmarkedChanges.map(change => `no mark at "${change}"`),
      ...(result !== undefined && isMarked() ? ['the mark stays'] : []),
    ];

    const isCreated = hosts.status.resourceById.has(id);
    const left = {
      concealments: mayLackMark ? [] : concealments,
      misses: hosts.offHosts.size > 0 && isCreated ? [] : trial.listMisses(),
      downServices: isCreated || trial.listStopped().length === 0 ? [] : [id, 'can be stopped'],
      fingerprint: formatText(hosts.cib),
    };
    hosts.settle();
    const brokenPromises = [...trial.listLosses(), ...(await repeatSetUp(trial))];
    return {
      ...left,
      unsafeActions,
      brokenPromises,
      leftovers: [],
      withheldServices: [],
      fencings: [],
      changedChoices: [],
    };
  };

  const events = deferEvents(hosts, { ...createCommonEvents(trial), ...trial.events });
  return { run: () => hosts.crm(command), inspect, events, isRepeatable: true };
}
