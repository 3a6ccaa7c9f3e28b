/** The programs of `docs/examples/platform.crm` on lab hosts, their clients, and the playbook that gives them to a cluster. */
import { execFile } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { installWikiImage } from './containers.ts';
import type { Hosts } from './hosts.ts';
import { buildPresentPackage } from './lab-test.ts';
import { readPage, readParts } from './manual.ts';
import { CREATE_RUN_FOLDER } from './postgresql.ts';
import type { Outcome } from './proxy-client.ts';

export const FRONT_ADDRESS = '10.77.0.80';
export const DATABASE_ADDRESS = '10.77.0.81';
export const PASSWORD = `sesame "it's" $HOME 100% grüße`;

const CLIENT = 'node4';

/** It finishes its requests at SIGTERM. Release 3 answers each request with an error. */
const SHOP = `import http.server, os, signal, socket, threading, time
release = os.path.basename(os.getcwd())
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == '/slow': time.sleep(5)
        self.send_response(500 if release == '3' else 200)
        self.end_headers()
        self.wfile.write(f'release {release} on {socket.gethostname()}'.encode())
    def log_message(self, *_): pass
class Server(http.server.ThreadingHTTPServer):
    daemon_threads = False
    request_queue_size = 128
    # The check of HAProxy resets its connection.
    def handle_error(self, *_): pass
with Server(('', 8080), Page) as server:
    print(f'release {release} is open', flush=True)
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
`;

/** It records the id of each confirmed commit. */
const formatMailer = (ledger: string): string => `#!/bin/sh
export PGCONNECT_TIMEOUT=2
while sleep 1; do timeout 5 psql -XqAt -U mailer -c 'INSERT INTO mails DEFAULT VALUES RETURNING id' postgres >>${ledger}; done
`;

const JOB_PERIOD_S = 10;

/** It records its due time and its host. */
const formatReport = (ledger: string): string => `#!/bin/sh
echo "$(($(date +%s) / ${JOB_PERIOD_S})) $(hostname)" >>${ledger}
`;

const UNITS = {
  'shop.service':
    '[Service]\nType=exec\nUser=nobody\nWorkingDirectory=/opt/shop/current\nExecStart=/usr/bin/python3 shop.py\n',
  'mailer.service': '[Service]\nType=exec\nExecStart=/usr/local/bin/mailer\n',
  'report.service': '[Service]\nType=oneshot\nExecStart=/usr/local/bin/report\n',
  'report.timer': `[Timer]\nOnCalendar=*:*:0/${JOB_PERIOD_S}\nAccuracySec=1ms\nPersistent=true\n`,
};

/** The lab's fence agent with the parameter `password`. */
const INSTALL_BOARD_AGENT = `sed '/<parameter name="port">/{p;s/"port"/"password"/}' /usr/sbin/fence_lab >/usr/sbin/fence_board
chmod 755 /usr/sbin/fence_board`;

export interface PlaybookRun {
  readonly hasFailed: boolean;
  readonly changedTasks: readonly string[];
  readonly output: string;
}

export class PlatformSite {
  /** The three hosts of the cluster. The fourth has the clients. */
  readonly servers: Hosts;
  readonly #hosts: Hosts;

  constructor(hosts: Hosts) {
    this.#hosts = hosts;
    this.servers = hosts.selectFirst(3);
  }

  #locate(name: string): string {
    return join(this.#hosts.sharedFolder, name);
  }

  #share(name: string, text: string): string {
    writeFileSync(this.#locate(name), text, { mode: 0o755 });
    return this.#locate(name);
  }

  #readLines(name: string): readonly string[] {
    return readFileSync(this.#locate(name), 'utf8').split('\n').slice(0, -1);
  }

  /** All that the hosts have before the playbook: sshd and the programs, but neither the cluster software nor a key. */
  async installPrograms(): Promise<void> {
    const { servers } = this;
    const [wikiUnit] = /(?<=^```ini\n).*?(?=^```)/ms.exec(
      readPage('operating/own-application.md#run-a-container'),
    );
    for (const [name, text] of Object.entries({ ...UNITS, 'wiki.service': wikiUnit }))
      await servers.writeFile(`/etc/systemd/system/${name}`, text);
    await installWikiImage(servers);

    await servers.executeOnAll(`set -e
      for release in 1 2 3; do install -D ${this.#share('shop.py', SHOP)} /opt/shop/$release/shop.py; done
      ln -s 1 /opt/shop/current
      install ${this.#share('mailer', formatMailer(this.#share('mails', '')))} /usr/local/bin
      install ${this.#share('report', formatReport(this.#share('runs', '')))} /usr/local/bin
      echo 'host all all 10.77.0.0/24 scram-sha-256' >>$(ls /etc/postgresql/*/main/pg_hba.conf)
      ${INSTALL_BOARD_AGENT}
      ${CREATE_RUN_FOLDER}
      systemctl daemon-reload; systemctl enable --now ssh`);
    for (const link of [
      'operating/own-application.md#behind-haproxy',
      'operating/own-application.md#let-a-team-deploy',
    ]) {
      const [{ commands }] = readParts(link, servers.names);
      await servers.executeOnAll(`set -e\n${commands.join('\n')}`);
    }
  }

  /** The hosts have no IPMI, and each sees the load of the whole machine. */
  preparePlaybook(): void {
    const configuration = readPage('examples/platform.crm').replace(
      /fence_ipmilan params ip=\S+ username=\S+/g,
      'fence_board params',
    );
    this.#share('platform.crm', `${configuration}property load-threshold=10000%\n`);
    this.#share('platform.yml', readPage('examples/platform.yml'));
    copyFileSync(buildPresentPackage(this.#hosts), this.#locate('pacemaker-ts.deb'));

    // In the place of ssh, whose last two arguments are the host and the command.
    const ssh = `#!/bin/bash\nexec ${this.#hosts.formatCommand()} exec "\${@: -2:1}" setsid --wait sh -c "\${@: -1}"\n`;
    const variables = {
      ipmi_password: 'only-in-the-lab',
      mailer_password: PASSWORD,
      ansible_user: 'root',
      ansible_ssh_executable: this.#share('ssh', ssh),
      ansible_ssh_transfer_method: 'piped',
      ansible_pipelining: true,
      ansible_python_interpreter: '/usr/bin/python3',
    };
    this.#share('vault.yml', JSON.stringify(variables));
  }

  async runPlaybook(...options: readonly string[]): Promise<PlaybookRun> {
    const words = ['-i', this.servers.names.join(), '-e', '@vault.yml', ...options, 'platform.yml'];
    const { code, stdout, stderr } = await promisify(execFile)('ansible-playbook', words, {
      cwd: this.#hosts.sharedFolder,
      env: { ...process.env, LC_ALL: 'C.UTF-8', ANSIBLE_HOME: this.#locate('ansible') },
    }).catch(error => error);

    const changedTasks = stdout
      .split(/^TASK /m)
      .filter((task: string) => /^changed: /m.test(task))
      .map((task: string) => /\[(.*)\]/.exec(task)[1]);
    return { hasFailed: code !== undefined, changedTasks, output: `${stdout}${stderr}` };
  }

  async createRole(): Promise<void> {
    const statements = `CREATE ROLE mailer LOGIN PASSWORD $text$${PASSWORD}$text$;
      CREATE TABLE mails (id uuid DEFAULT gen_random_uuid()); GRANT ALL ON mails TO mailer;`;
    await this.query('node1', statements);
  }

  query(host: string, statements: string): Promise<string> {
    return this.servers.execute(host, `su - postgres -c 'psql -XqAt' <${this.#share('query', statements)}`);
  }

  async startClient(): Promise<void> {
    copyFileSync(process.execPath, this.#locate('node'));
    copyFileSync(join(import.meta.dirname, 'proxy-client.ts'), this.#locate('client.ts'));
    const command = `${this.#locate('node')} ${this.#locate('client.ts')} ${FRONT_ADDRESS}`;
    await this.#hosts.execute(
      CLIENT,
      `systemd-run -p StandardOutput=append:${this.#share('outcomes', '')} ${command}`,
    );
  }

  /** Returns the answer to a client, or an empty text. */
  request(url: string): Promise<string> {
    return this.#hosts.execute(CLIENT, `curl -s -m 2 ${url} || true`);
  }

  readOutcomes(): readonly Outcome[] {
    return this.#readLines('outcomes').map(line => JSON.parse(line));
  }

  readConfirmedMails(): readonly string[] {
    return this.#readLines('mails');
  }

  /** `due` counts the periods of the timer. */
  readRuns(): readonly { readonly due: number; readonly host: string }[] {
    return this.#readLines('runs').map(line => {
      const [due, host] = line.split(' ');
      return { due: Number(due), host };
    });
  }
}
