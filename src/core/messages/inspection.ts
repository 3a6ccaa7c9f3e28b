/**
 * An *inspection* brings all facts of a host that the check of a change needs: the harms that new resources would do there, and the
 * results of its *tests*. A node of the release before ignores the questions, so it reports only the harms of the candidates.
 */

import {
  ANY_TEXT,
  BOOLEAN,
  COUNT,
  list,
  oneOf,
  openRecord,
  optional,
  record,
  type Shape,
  TEXT,
  type TypeOf,
} from '../base/shape.ts';
import type { UnitLimits } from '../model/unit-limits.ts';
import { attribute, child, childrenNamed, element, type XmlElement } from '../xml/element.ts';

/** A candidate has only these parameters, so no secret travels with it. */
export const INSPECTED_PARAMETERS: readonly string[] = [
  ...['ip', 'ipv6addr', 'network_namespace', 'lvs_support'],
  ...['device', 'directory', 'drbd_resource', 'drbdconf'],
  ...['config', 'configfile', 'datadir', 'pgdata', 'wsrep_cluster_address'],
  ...['nfs_shared_infodir', 'nfs_init_script'],
];

/** The same for a tested service. */
export const TESTED_PARAMETERS: readonly string[] = [
  ...INSPECTED_PARAMETERS,
  ...['nic', 'cidr_netmask', 'user', 'pgdba'],
  ...['migration_transport', 'migration_user', 'remoteuri'],
];

const AGENT = record({ standard: TEXT, provider: optional(TEXT), type: TEXT });
const PARAMETERS = list(record({ name: TEXT, value: TEXT }));

/** A primitive that is not in the CIB yet, as one node would run it. */
const CANDIDATE = record({
  id: TEXT,
  agent: AGENT,
  parameters: PARAMETERS,
  mayRunHere: BOOLEAN,
  /** A clone without a primary, whose instance on each node does no harm. */
  runsEverywhere: BOOLEAN,
  /** An address moves by the result of its URL check. */
  guidesAddress: BOOLEAN,
  /** A server whose clients come by an address of the cluster, and whose own file says where it listens. */
  servesAddress: BOOLEAN,
  /** The cluster is to take it over while it runs, as in a maintenance. */
  mayBeActive: BOOLEAN,
  /** A timer with the option `needs-calendar`. */
  needsCalendar: optional(BOOLEAN),
  /** The mount points that the same change adds. */
  newMountPoints: list(TEXT),
  /** For a disk that only one host may mount: its own folder, and those of the existing file systems. Otherwise empty. */
  managedMountPoints: list(TEXT),
  /** For a file system: the disks that other resources can mount on another host. */
  rivalDisks: list(record({ id: TEXT, device: TEXT })),
});
export type Candidate = TypeOf<typeof CANDIDATE>;

/** A request is in the total order of all messages, so a client sends a longer list in parts. */
export const MAX_CANDIDATES = 50;
export const CANDIDATES = list(CANDIDATE);

/** The units of the cluster by the types of their agents, and the folders of its file systems. */
const LAYOUT = openRecord({
  /** The parts in one list always run on the same host. */
  services: list(list(TEXT)),
  /** These run on all hosts. */
  clones: list(TEXT),
});
export type Layout = TypeOf<typeof LAYOUT>;

/** As in `planning/agents/host-services.ts`. */
const STORAGE = oneOf('present', 'moving', 'unknown');

/** The storage on which a unit depends, and the folders that the cluster mounts before it on its host. */
const DISKS = openRecord({ storage: STORAGE, folders: list(TEXT) });
export type Disks = TypeOf<typeof DISKS>;

/** A unit that can move to another host. It has `formerDisks` if it could do so before the change. */
const MOVER = openRecord({ id: TEXT, type: TEXT, disks: DISKS, formerDisks: optional(DISKS) });
export type Mover = TypeOf<typeof MOVER>;

/** A primitive that is new, or that gets another agent or other parameters. */
const TESTED_SERVICE = openRecord({
  id: TEXT,
  agent: AGENT,
  parameters: PARAMETERS,
  hasNewAgent: BOOLEAN,
  group: optional(TEXT),
  isActiveHere: BOOLEAN,
  /** The configuration keeps it stopped. */
  isOff: optional(BOOLEAN),
  mayRunHere: BOOLEAN,
  runsEverywhere: BOOLEAN,
  storage: STORAGE,
  requiredAgents: list(AGENT),
  migrationTargets: list(openRecord({ name: TEXT, incarnation: TEXT })),
});
export type TestedService = TypeOf<typeof TESTED_SERVICE>;

/** It has all parameters, as the write of the change does. */
const CALL = openRecord({ agent: AGENT, parameters: PARAMETERS });

/** The action `validate-all`. A rejection counts only if it has the text `evidence`, and if the agent accepts `formerCall`. */
const VALIDATION = openRecord({
  id: TEXT,
  call: CALL,
  formerCall: optional(CALL),
  needsRoot: BOOLEAN,
  evidence: TEXT,
});
export type Validation = TypeOf<typeof VALIDATION>;

const TESTS = openRecord({
  /** The types of the units whose limits are needed. */
  units: list(TEXT),
  /** The agents whose advice for a stop is needed. */
  advisers: list(AGENT),
  services: list(TESTED_SERVICE),
  /** The other addresses of the cluster, which can share a network with those services. */
  addresses: list(TESTED_SERVICE),
  /** Those of the cluster's disks, which no test enters. */
  folders: list(TEXT),
  validations: list(VALIDATION),
});
export type Tests = TypeOf<typeof TESTS>;

export const QUESTIONS = openRecord({
  layout: optional(LAYOUT),
  movers: optional(list(MOVER)),
  /** The ids of the candidates whose address would start, and that no other host may have. */
  claims: optional(list(TEXT)),
  tests: optional(TESTS),
});
type Questions = TypeOf<typeof QUESTIONS>;

/** The request for one host. */
export interface Job {
  readonly candidates: readonly Candidate[];
  readonly questions: Questions;
}

/** The host runs these at the same time, and each is a process. */
const MAX_VALIDATIONS = 5;

/** Returns no part for a job that asks nothing. */
export function splitJob({
  candidates: all,
  questions: { layout, movers: allMovers, claims: allClaims = [], tests },
}: Job): readonly Job[] {
  const parts: Job[] = [];
  for (let i = 0; ; i += 1) {
    const take = <Item>(items: readonly Item[] = [], size = MAX_CANDIDATES) =>
      items.slice(i * size, (i + 1) * size);
    const [candidates, movers] = [take(all), take(allMovers)];
    const [units, advisers, services, validations] = [
      take(tests?.units),
      take(tests?.advisers),
      take(tests?.services),
      take(tests?.validations, MAX_VALIDATIONS),
    ];

    const hasTests = units.length + advisers.length + services.length + validations.length > 0;
    if (candidates.length + movers.length === 0 && !hasTests) return parts;
    const claims = allClaims.filter(id => candidates.some(candidate => candidate.id === id));
    const questions = {
      ...(layout && candidates.length > 0 && { layout }),
      ...(claims.length > 0 && { claims }),
      ...(movers.length > 0 && { movers }),
      ...(tests && hasTests && { tests: { ...tests, units, advisers, services, validations } }),
    };
    parts.push({ candidates, questions });
  }
}

/** `text` follows the name of the node and a colon, and ends with the remedy. `cause` is a `HostHarm`; the release before sends none. */
export const FOUND_HARM = record({ resource: TEXT, text: TEXT, cause: optional(TEXT) });
export type FoundHarm = TypeOf<typeof FOUND_HARM>;

/** JSON has no infinity, so a unit without a limit lacks that field. */
const LIMITS = openRecord({
  type: TEXT,
  start: optional(COUNT),
  stop: optional(COUNT),
  stopSteps: COUNT,
  killsProcesses: BOOLEAN,
});
type Limits = TypeOf<typeof LIMITS>;

export const encodeLimits = (type: string, { start, stop, ...others }: UnitLimits): Limits => ({
  type,
  ...others,
  ...(Number.isFinite(start) && { start }),
  ...(Number.isFinite(stop) && { stop }),
});

export const decodeLimits = ({ start, stop, stopSteps, killsProcesses }: Limits): UnitLimits => ({
  start: start ?? Number.POSITIVE_INFINITY,
  stop: stop ?? Number.POSITIVE_INFINITY,
  stopSteps,
  killsProcesses,
});

/** The most important first. `metadata`: the agent prints them. `owner`: the numbers of the account `name`. `unfinished`: the test has no result in time. */
export const RESULT_KINDS = [
  'rejection',
  'broken-agent',
  'no-metadata',
  'missing-agent',
  'missing-unit',
  'unfinished',
  'warning',
  'owner',
  'metadata',
] as const;

const TEST_RESULT = openRecord({
  resource: TEXT,
  kind: oneOf(...RESULT_KINDS),
  name: optional(TEXT),
  text: ANY_TEXT,
});
export type TestResult = TypeOf<typeof TEST_RESULT>;

const ADVICE = openRecord({ agent: TEXT, stopMs: COUNT });

export const TEST_RESULTS = openRecord({
  limits: list(LIMITS),
  advice: list(ADVICE),
  results: list(TEST_RESULT),
});
export type TestResults = TypeOf<typeof TEST_RESULTS>;

/** The answer of one host. */
export interface Report {
  readonly harms: readonly FoundHarm[];
  readonly tests?: TestResults;
}

/** The questions and the results are JSON in an element of their own. */
type JsonName = 'questions' | 'tests' | 'variables';

export const encodeAsJson = (name: JsonName, value: unknown): XmlElement =>
  element(name, {}, [], JSON.stringify(value));

/** Returns nothing if the element is missing, or has another shape. */
export function decodeJson<Value>(
  parent: XmlElement,
  name: JsonName,
  shape: Shape<Value>,
): Value | undefined {
  try {
    const value = JSON.parse(child(parent, name)?.text ?? 'null');
    return shape.check(value) === undefined ? value : undefined;
  } catch {
    return undefined;
  }
}

export const encodeCandidate = ({
  agent,
  parameters,
  newMountPoints,
  managedMountPoints,
  rivalDisks,
  ...others
}: Candidate): XmlElement =>
  element('candidate', { ...others, ...agent }, [
    ...parameters.map(parameter => element('parameter', parameter)),
    ...newMountPoints.map(path => element('mount_point', { path })),
    ...managedMountPoints.map(path => element('managed_mount_point', { path })),
    ...rivalDisks.map(disk => element('disk', disk)),
  ]);

const readText = (xml: XmlElement, name: string): string => attribute(xml, name) ?? '';

export function decodeCandidate(xml: XmlElement): Candidate {
  const readFlag = (name: keyof Candidate): boolean => attribute(xml, name) === 'true';
  const provider = attribute(xml, 'provider');
  return {
    id: readText(xml, 'id'),
    agent: {
      standard: readText(xml, 'standard'),
      type: readText(xml, 'type'),
      ...(provider !== undefined && { provider }),
    },
    parameters: childrenNamed(xml, 'parameter').map(parameter => ({
      name: readText(parameter, 'name'),
      value: readText(parameter, 'value'),
    })),
    mayRunHere: readFlag('mayRunHere'),
    runsEverywhere: readFlag('runsEverywhere'),
    guidesAddress: readFlag('guidesAddress'),
    servesAddress: readFlag('servesAddress'),
    mayBeActive: readFlag('mayBeActive'),
    ...(readFlag('needsCalendar') && { needsCalendar: true }),
    newMountPoints: childrenNamed(xml, 'mount_point').map(point => readText(point, 'path')),
    managedMountPoints: childrenNamed(xml, 'managed_mount_point').map(point => readText(point, 'path')),
    rivalDisks: childrenNamed(xml, 'disk').map(disk => ({
      id: readText(disk, 'id'),
      device: readText(disk, 'device'),
    })),
  };
}
