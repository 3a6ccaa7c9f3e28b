/** What the benchmarks of outages share: nginx with Debian's agents, and a client on node1, which runs no service. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { type Hosts, waitUntil } from '../test/lab/hosts.ts';

export const CLIENT = 'node1';
export const MONITOR_MS = 10_000;
/** A recovery can have several gaps. It has ended when the server has answered for this time. */
const STEADY_MS = 3000;
const POLL_MS = 300;

export interface Site {
  readonly address: string;
  readonly root: string;
}

type Pairs = Readonly<Record<string, string>>;

export function formatParameters(id: string, parameters: Pairs): string {
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<instance_attributes id="${id}-parameters">${pairs.join('')}</instance_attributes>`;
}

export const formatPrimitive = (id: string, agent: string, parameters: Pairs = {}): string =>
  `<primitive id="${id}" ${agent}>${formatParameters(id, parameters)}
    <operations><op id="${id}-monitor" name="monitor" interval="${MONITOR_MS}ms" timeout="30s"/></operations></primitive>`;

export const heartbeat = (type: string): string => `class="ocf" provider="heartbeat" type="${type}"`;

export const formatBan = (id: string): string =>
  `<rsc_location id="${id}-ban" rsc="${id}" node="${CLIENT}" score="-INFINITY"/>`;

/** `directives` are further ones for the server. */
export const formatServerConfiguration = (id: string, { address, root }: Site, directives = ''): string => `
error_log /var/log/${id}.log;
pid /run/${id}.pid;
events {}
http {
  access_log off;
  server {
    listen ${address}:80;
    root ${root};
    ${directives}
  }
}
`;

/** Adds resources and constraints in XML to the running cluster. */
export async function configureSites(hosts: Hosts, configuration: string, defaults: Pairs): Promise<void> {
  const file = join(hosts.sharedFolder, 'sites.xml');
  writeFileSync(file, configuration);

  const settings = Object.entries({ 'resource-stickiness': '100', ...defaults }).map(
    ([name, value]) => `crm_attribute -t rsc_defaults -n ${name} -v ${value}`,
  );
  // All hosts have the load of the machine, by which both managers would throttle themselves.
  await hosts.execute(
    CLIENT,
    `crm_attribute -n load-threshold -v 10000% && ${settings.join(' && ')} &&
     cibadmin --modify --allow-create --scope configuration --xml-file ${file}`,
  );
}

/** The recovery has started the monitor again. So each round hits another part of its interval. */
export const waitForPhase = (round: number, rounds: number): Promise<void> =>
  wait((MONITOR_MS * (round + 0.5)) / rounds);

interface Outage {
  readonly url: string;
  readonly inject: () => Promise<unknown>;
  /** A shorter gap is no outage. */
  readonly minGapMs: number;
  readonly limitMs: number;
}

export class OutageClient {
  readonly #hosts: Hosts;
  readonly #answerFile: string;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
    this.#answerFile = join(hosts.sharedFolder, 'answers');
  }

  async start(method: 'GET' | 'PUT', urls: readonly string[]): Promise<void> {
    const { sharedFolder } = this.#hosts;
    copyFileSync(process.execPath, join(sharedFolder, 'node'));
    copyFileSync(join(import.meta.dirname, 'outage-client.ts'), join(sharedFolder, 'client.ts'));
    writeFileSync(this.#answerFile, '');
    const command = `${sharedFolder}/node ${sharedFolder}/client.ts ${method} ${urls.join(' ')}`;
    await this.#hosts.execute(CLIENT, `systemd-run -p StandardOutput=append:${this.#answerFile} ${command}`);
  }

  /** Returns the longest time between two answers, in milliseconds, or `Infinity` if the outage outlasts its limit. */
  async measureGap({ url, inject, minGapMs, limitMs }: Outage): Promise<number> {
    writeFileSync(this.#answerFile, '');
    await waitUntil(`${url} answers`, async () => this.#readAnswers(url).length > 0);
    await inject();

    for (const deadline = Date.now() + limitMs + STEADY_MS; Date.now() < deadline; await wait(POLL_MS)) {
      const gaps = this.#readAnswers(url).map((end, i, times) => ({
        end,
        length: end - (times[i - 1] ?? end),
      }));
      const outage = gaps.findLast(({ length }) => length > minGapMs);
      const hasRecovered = outage !== undefined && (gaps.at(-1)?.end ?? 0) - outage.end > STEADY_MS;
      if (hasRecovered) return Math.max(...gaps.map(({ length }) => length));
    }
    return Infinity;
  }

  /** The times of the answers. */
  #readAnswers(url: string): readonly number[] {
    const prefix = `${url} `;
    const lines = readFileSync(this.#answerFile, 'utf8').split('\n').slice(0, -1);
    return lines.filter(line => line.startsWith(prefix)).map(line => Number(line.slice(prefix.length)));
  }
}
