/** The faults of an active proxy, and their effects on its client. Each fault hits node2, because node1 wins a tie. */
import { setTimeout as wait } from 'node:timers/promises';
import type { Outcome } from '../test/lab/proxy-client.ts';
import {
  findLongestGap,
  type Holding,
  type Period,
  type ProxySite,
  SERVERS,
  WITNESS,
} from '../test/lab/proxy-site.ts';
import type { AddressManager } from './address-managers.ts';
import { median } from './median.ts';

const ACTIVE = 'node2';
const SPARE = 'node1';

/** A fault lasts until the client is served again, and at least this long, so that a late reaction shows. */
const FAULT_MS = 30_000;
const SHORT_FAULT_MS = 10_000;
/** Each round hits another part of the intervals of the checks. */
const LONGEST_INTERVAL_MS = 2000;
const REST_MS = 5000;

type Step = (site: ProxySite, manager: AddressManager) => Promise<unknown>;

interface Fault {
  readonly begin: Step;
  readonly end?: Step;
  readonly isShort?: true;
}

const sendSignal = ({ hosts }: ProxySite, signal: string, unit: string) =>
  hosts.succeeds(ACTIVE, `systemctl kill --signal=${signal} ${unit}`);

async function setCable(site: ProxySite, isPlugged: boolean): Promise<void> {
  // A boot plugs the cable in again, so the host is also isolated.
  if (isPlugged) await site.hosts.control('heal');
  await site.hosts.control(isPlugged ? 'plug' : 'unplug', ACTIVE);
  if (!isPlugged) await site.hosts.control('isolate', ACTIVE);

  if (isPlugged) site.unplugged.delete(ACTIVE);
  else site.unplugged.add(ACTIVE);
}

export const FAULTS: Readonly<Record<string, Fault>> = {
  kill: { begin: site => sendSignal(site, 'KILL', 'haproxy'), isShort: true },
  freeze: {
    begin: site => sendSignal(site, 'STOP', 'haproxy'),
    end: site => sendSignal(site, 'CONT', 'haproxy'),
    isShort: true,
  },
  errors: {
    begin: site => site.setErrors(ACTIVE, true),
    end: site => site.setErrors(ACTIVE, false),
    isShort: true,
  },
  power: {
    begin: ({ hosts }) => hosts.control('hold', ACTIVE),
    end: ({ hosts }) => hosts.control('boot', ACTIVE),
  },
  cable: { begin: site => setCable(site, false), end: site => setCable(site, true) },
  partition: {
    begin: ({ hosts }) => hosts.control('cut', ACTIVE, SPARE),
    end: ({ hosts }) => hosts.control('heal'),
  },
  // The daemon that sends to the peer hangs, and its host continues.
  manager: {
    begin: (site, { unit }) => sendSignal(site, 'STOP', unit),
    end: (site, { unit }) => sendSignal(site, 'CONT', unit),
  },
  switchover: {
    begin: (site, manager) => manager.switchOver(site, { from: ACTIVE, to: SPARE }),
    isShort: true,
  },
  reboot: { begin: ({ hosts }) => hosts.succeeds(ACTIVE, 'systemctl reboot'), isShort: true },
};

export interface Harm {
  /** The longest time between two good answers. */
  readonly gapMs: number;
  /** Quick requests without a good answer within 2 s, and those of them that were refused. */
  readonly failed: number;
  readonly refused: number;
  /** The time in which both servers had the address and a cable. */
  readonly doubledMs: number;
}

function judge(outcomes: readonly Outcome[], holdings: readonly Holding[], period: Period): Harm {
  const failures = outcomes.filter(
    ({ kind, sentAt, result }) => kind === 'quick' && sentAt >= period.from && result !== '200',
  );
  const doubledTimes = holdings.map(({ since, servers }, i) =>
    servers.length > 1 ? (holdings[i + 1]?.since ?? period.to) - since : 0,
  );

  return {
    gapMs: findLongestGap(outcomes, period),
    failed: failures.length,
    refused: failures.filter(({ result }) => result === 'ECONNREFUSED').length,
    doubledMs: doubledTimes.reduce((sum, time) => sum + time, 0),
  };
}

async function prepare(site: ProxySite, manager: AddressManager): Promise<void> {
  await manager.waitUntilWhole(site);
  site.beginRecord();
  await site.waitUntilServed();

  if (site.findServer() !== ACTIVE) await manager.switchOver(site, { from: SPARE, to: ACTIVE });
  await site.waitUntilServed(ACTIVE);
  await manager.waitUntilWhole(site);
}

/** `phase` is a number from 0 to 1. */
export async function measureFault(
  site: ProxySite,
  manager: AddressManager,
  fault: Fault,
  phase: number,
): Promise<Harm> {
  await prepare(site, manager);
  await wait(REST_MS + phase * LONGEST_INTERVAL_MS);

  site.beginRecord();
  const from = Date.now();
  await fault.begin(site, manager);
  await wait(fault.isShort ? SHORT_FAULT_MS : FAULT_MS);
  await site.waitUntilServed();
  const harm = judge(site.readOutcomes(), site.holdings, { from, to: Date.now() });

  await fault.end?.(site, manager);
  return harm;
}

const OVERLOAD_MS = 300_000;
/** Of each proxy during an overload. The check waits in the same queue as the clients. */
const CONNECTIONS_PER_SECOND = 100;

/** Keeps so many requests in flight that each waits for that time. The load follows the address. */
export async function measureOverload(site: ProxySite, manager: AddressManager, waitSeconds: number) {
  const limitProxies = (rate: number) =>
    Promise.all(SERVERS.map(server => site.commandProxy(server, `set rate-limit sessions global ${rate}`)));

  await prepare(site, manager);
  await site.hosts.execute(WITNESS, 'systemctl stop client');
  await limitProxies(CONNECTIONS_PER_SECOND);

  site.beginRecord();
  await site.startClient({ unit: 'load', count: String(waitSeconds * CONNECTIONS_PER_SECOND) });
  await wait(OVERLOAD_MS);
  const moves = site.countMoves();
  const answers = site.readOutcomes().filter(({ result }) => result === '200');

  await site.hosts.execute(WITNESS, 'systemctl stop load');
  await limitProxies(0);
  await site.startClient();
  return { moves, waitMs: median(answers.map(({ sentAt, endedAt }) => endedAt - sentAt)) };
}
