/** The interface between a scenario and a cluster, and the observations. Nothing here depends on the product. */

export interface CommandResult {
  readonly status: number;
  readonly output: string;
  readonly errors: string;
}

/** One run of a stand-in. Queries for metadata are not recorded, since each product may keep the answer. */
export interface Call {
  readonly node: string;
  readonly kind: 'resource' | 'fence' | 'alert';
  /** The resource; the parameter `label` of a fence device, or else its agent; the recipient of an alert. */
  readonly subject: string;
  /** `probe` for a resource's monitor without an interval; the kind of an alert. */
  readonly action: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly input: string;
  /** Places of its beginning and its end among those of all calls. */
  readonly begin: number;
  end?: number;
  /** The exit status, or `hang`. */
  result?: string;
}

/** The state after a step. */
export interface Observation {
  /** By the place of the instruction in its step. */
  readonly commands: Readonly<Record<string, CommandResult>>;
  /** Conditions that did not come true in time. */
  readonly timeouts: readonly string[];
  readonly calls: readonly Call[];
  /** After `@wait`: the recurring monitors that ran meanwhile. */
  readonly monitors?: readonly string[];
  readonly cib: string;
  readonly statusText: string;
  readonly statusXml: string;
  /** Corosync's members and votes, units and files. Absent on the simulator. */
  readonly hosts?: Readonly<Record<string, string>>;
}

export type HostAction = 'start' | 'stop' | 'power-off' | 'power-on' | 'isolate' | 'heal';

export interface Cluster {
  /** Runs the command line of a tool. */
  runTool(host: string, command: string, input?: string): Promise<CommandResult>;
  /** Returns `undefined` if the hosts have no shell. */
  runShell(host: string, script: string): Promise<CommandResult | undefined>;
  /** `start` and `stop` concern the cluster software. `start` also switches a host on. */
  control(action: HostAction, hosts: readonly string[]): Promise<void>;
  /** Lets the calls `NODE.SUBJECT.ACTION` have a result: an exit status, `hang`, or `sleep=SECONDS`. */
  setFault(calls: string, result: string, repetition: 'once' | 'always'): void;
  clearFaults(): void;
  /** Starts or ends a service without the cluster. */
  setService(host: string, resource: string, role: 'started' | 'promoted' | undefined): Promise<void>;
  /** All calls so far. */
  readCalls(): readonly Call[];
  observeHosts(): Promise<Observation['hosts']>;
  pause(milliseconds: number): Promise<void>;
  /** In milliseconds. */
  now(): number;
}
