/**
 * Compares this project with Debian's Pacemaker on the same three lab hosts (see test/lab/hosts.ts). The two clusters are
 * measured in turn, because the load of the machine changes. Prints the median of each figure.
 *
 *   npm run compare -- [--rounds 3] [--runs N] [SECTION...]
 *
 * Sections: `writes` (writes per second with `cibadmin`), and those of the lab's measure.mjs, such as `startup-fast`,
 * `failover`, `idle` and `bulk`, which repeat each measurement N times. Default: `writes`.
 */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { LAB_FOLDER } from '../src/testing/reference-data.ts';
import { buildPackage, findObstacle } from '../test/lab/hosts.ts';

/** The figures of one measurement, as measure.mjs writes them. */
type Figures = Readonly<Record<string, { readonly unit: string; readonly values: readonly number[] }>>;

const HOSTS = 3;
const WRITES = 160;
/** Runs `cibadmin` COUNT times in each of CLIENTS processes, and prints the duration in microseconds. */
const WRITE_SCRIPT = `
write() {
  cibadmin -o crm_config -M --allow-create -X '<cluster_property_set id="lab"><nvpair id="lab-'$1'" name="lab-'$1'" value="'$2'"/></cluster_property_set>'
}
start=$EPOCHREALTIME
clients=
for client in $(seq $CLIENTS); do
  for i in $(seq $COUNT); do write $client $RANDOM$i || exit 1; done >/dev/null &
  clients="$clients $!"
done
for client in $clients; do wait $client || exit 1; done
end=$EPOCHREALTIME
echo $((\${end/./} - \${start/./}))`;

class LabCluster {
  readonly name: string;
  readonly #driver: string;
  readonly #environment: NodeJS.ProcessEnv;

  constructor(name: string, driver: string, environment: NodeJS.ProcessEnv) {
    this.name = name;
    this.#driver = driver;
    this.#environment = { ...process.env, PACEMAKER_LAB: LAB_FOLDER, ...environment };
  }

  /** Runs sections of measure.mjs, which creates and removes its hosts. */
  measure(words: readonly string[], folder: string): Figures {
    const file = join(folder, 'figures.json');
    const options = [`--json=${file}`, `--cluster=${this.#driver}`, `--hosts=${HOSTS}`];
    this.#run(process.execPath, join(LAB_FOLDER, 'measure.mjs'), ...options, ...words);
    return JSON.parse(readFileSync(file, 'utf8'));
  }

  start(): void {
    this.#lab('up', String(HOSTS));
    for (const words of [['conf', 'dc_deadtime=2s'], ['start'], ['wait']]) this.#run(this.#driver, ...words);
    this.#environment.LAB_PATH = this.#run(this.#driver, 'path').trim();
  }

  measureWrites(): Figures {
    const figures: Record<string, Figures[string]> = {};
    for (const clients of [1, 8]) {
      const setup = `CLIENTS=${clients} COUNT=${WRITES / clients}`;
      const microseconds = Number(this.#lab('exec', 'node1', 'bash', '-c', `${setup}${WRITE_SCRIPT}`));
      figures[`writes, ${clients} at once`] = { unit: '/s', values: [(WRITES * 1e6) / microseconds] };
    }
    return figures;
  }

  stop(): void {
    this.#lab('down');
  }

  #lab(...words: readonly string[]): string {
    return this.#run(join(LAB_FOLDER, 'lab'), ...words);
  }

  #run(program: string, ...words: readonly string[]): string {
    return execFileSync(program, words, {
      env: this.#environment,
      stdio: ['ignore', 'pipe', 'inherit'],
      encoding: 'utf8',
    });
  }
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((left, right) => left - right);
  return ((sorted[(sorted.length - 1) >> 1] ?? Number.NaN) + (sorted[sorted.length >> 1] ?? Number.NaN)) / 2;
}

function printTable(results: ReadonlyMap<LabCluster, readonly Figures[]>): void {
  const names = new Set([...results.values()].flat().flatMap(figures => Object.keys(figures)));
  const printRow = (name: string, cells: readonly string[]) =>
    process.stdout.write(`${name.padEnd(72)}${cells.map(cell => cell.padStart(14)).join('')}\n`);
  printRow(
    'median',
    [...results.keys()].map(({ name }) => name),
  );
  for (const name of names) {
    const cells = [...results.values()].map(rounds =>
      median(rounds.flatMap(figures => figures[name]?.values ?? [])).toFixed(1),
    );
    const unit = [...results.values()].flat().find(figures => name in figures)?.[name]?.unit;
    printRow(`${name} [${unit}]`, cells);
  }
}

const { values, positionals } = parseArgs({
  options: { rounds: { type: 'string', default: '3' }, runs: { type: 'string' } },
  allowPositionals: true,
});
const obstacle = findObstacle();
if (obstacle !== undefined) throw new Error(obstacle);
const sections = positionals.filter(section => section !== 'writes');
const words = [...(values.runs === undefined ? [] : [`--runs=${values.runs}`]), ...sections];
const measuresWrites = positionals.length === 0 || positionals.includes('writes');

const folder = mkdtempSync(join(tmpdir(), 'beside-pacemaker-'));
// `pacemakerd` continues as another user.
chmodSync(folder, 0o755);
const root = join(folder, 'root');
const labOf = (name: string): NodeJS.ProcessEnv => ({ LAB_DIR: `/run/${name}-${process.pid}` });
const clusters = [
  new LabCluster('Pacemaker', join(LAB_FOLDER, 'real-cluster'), labOf('pacemaker')),
  new LabCluster('pacemaker-ts', join(import.meta.dirname, 'lab-cluster'), {
    ...labOf('pacemaker-ts'),
    LAB_BIND: folder,
    PACKAGE_ROOT: root,
  }),
];
const results = new Map(clusters.map(cluster => [cluster, [] as Figures[]]));
try {
  execFileSync('dpkg-deb', ['--extract', buildPackage(folder, '0'), root]);
  for (let round = 0; round < Number(values.rounds) && sections.length > 0; round += 1) {
    for (const [cluster, figures] of results) figures.push(cluster.measure(words, folder));
  }
  if (measuresWrites) {
    for (const cluster of clusters) cluster.start();
    for (let round = 0; round < Number(values.rounds); round += 1) {
      for (const [cluster, figures] of results) figures.push(cluster.measureWrites());
    }
  }
  printTable(results);
} finally {
  for (const cluster of clusters) cluster.stop();
  rmSync(folder, { recursive: true, force: true });
}
