/** Resources with the agent `ScriptedService`. Their locks show where they really run, and whether one has run twice. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readActiveServices } from './exerciser/services.ts';
import { type Hosts, waitUntil } from './hosts.ts';

const AGENT_FOLDER = '/usr/lib/ocf/resource.d/lab';

interface ServiceOptions {
  /** The preferred host. */
  readonly host: string;
  readonly startSeconds?: number;
}

export class ScriptedServices {
  readonly #hosts: Hosts;
  readonly #folder: string;

  private constructor(hosts: Hosts) {
    this.#hosts = hosts;
    this.#folder = join(hosts.sharedFolder, 'services');
  }

  static async install(hosts: Hosts): Promise<ScriptedServices> {
    const services = new ScriptedServices(hosts);
    mkdirSync(services.#folder, { recursive: true });
    const missing = !(await hosts.succeeds('node1', `test -e ${AGENT_FOLDER}/ExclusiveService`));
    for (const file of ['ScriptedService', ...(missing ? ['exerciser/ExclusiveService'] : [])]) {
      const path = `${AGENT_FOLDER}/${file.split('/').at(-1)}`;
      await hosts.writeFile(path, readFileSync(join(import.meta.dirname, file), 'utf8'));
      await hosts.executeOnAll(`chmod +x ${path}`);
    }
    return services;
  }

  /** Does not wait for the start. The command runs on the preferred host. */
  async add(name: string, { host, startSeconds = 0 }: ServiceOptions): Promise<void> {
    const xml = `<configuration>
      <resources><primitive id="${name}" class="ocf" provider="lab" type="ScriptedService">
        <instance_attributes id="${name}-parameters">
          <nvpair id="${name}-folder" name="folder" value="${this.#folder}"/>
          <nvpair id="${name}-setting" name="setting" value="${startSeconds}"/>
        </instance_attributes>
        <operations>
          <op id="${name}-start" name="start" interval="0" timeout="60s"/>
          <op id="${name}-monitor" name="monitor" interval="3s"/>
        </operations>
      </primitive></resources>
      <constraints><rsc_location id="${name}-location" rsc="${name}" node="${host}" score="100"/></constraints>
    </configuration>`;
    await this.#hosts.execute(host, `cibadmin --modify --allow-create -o configuration -X '${xml}'`);
  }

  async remove(name: string, host: string): Promise<void> {
    await this.#hosts.execute(host, `crm_resource -r ${name} --meta -p target-role -v Stopped`);
    await waitUntil(`${name} has stopped`, async () => this.findHost(name) === undefined);
    await this.#hosts.execute(
      host,
      `cibadmin --delete-all --force --xpath '//rsc_location[@rsc="${name}"]' &&
       crm_resource -r ${name} --delete -t primitive`,
    );
  }

  findHost(name: string): string | undefined {
    return readActiveServices(this.#folder).get(name);
  }

  /** Returns the host. Rejects as soon as any service was started twice. */
  async waitUntilActive(name: string, { on, notOn }: { on?: string; notOn?: string } = {}): Promise<string> {
    const isPlaced = async () => {
      this.checkExclusion();
      const host = this.findHost(name);
      return host !== undefined && host !== notOn && host === (on ?? host);
    };
    await waitUntil(`${name} is active on ${on ?? 'a host'}, not ${notOn ?? 'elsewhere'}`, isPlaced, 240_000);
    return this.findHost(name) as string;
  }

  async waitUntilStarting(name: string, host: string): Promise<void> {
    await waitUntil(`${name} starts on ${host}`, () =>
      this.#hosts.succeeds(host, `test -s /run/launcher-${name}`),
    );
  }

  /** All probes, starts and stops, as `RESOURCE ACTION HOST`. */
  readOperations(): readonly string[] {
    return this.#read('operations').split('\n').slice(0, -1);
  }

  checkExclusion(): void {
    const violations = this.#read('violations');
    if (violations !== '') throw new Error(`a service was active twice:\n${violations}`);
  }

  #read(name: string): string {
    const file = join(this.#folder, name);
    return existsSync(file) ? readFileSync(file, 'utf8') : '';
  }
}
