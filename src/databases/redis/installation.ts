/** The program, the account and the files of Redis or Valkey on this host. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type Account, findAccount } from '../../agents/account.ts';
import { readProcessFile } from '../../system/process-table.ts';

export type Parameters = Readonly<Record<string, string | undefined>>;

type Product = 'redis' | 'valkey';

export interface Installation {
  readonly product: Product;
  readonly program: string;
  readonly account: Account;
  /** The path of redis.conf. */
  readonly file: string;
  /** These two have the names that the distribution's agent gives them, so that its servers can run on. */
  readonly socket: string;
  readonly pidFile: string;
  readonly port: number;
}

const USUAL_PORT = 6379;
const PRODUCTS: readonly Product[] = ['redis', 'valkey'];

const listUsualFiles = (product: Product) =>
  [`/etc/${product}.conf`, `/etc/${product}/${product}.conf`] as const;

/** The units of the package. With another file, they run another server. */
export const listUnits = ({ product, file }: Installation): readonly string[] =>
  listUsualFiles(product).some(usual => usual === file)
    ? [`${product}-server.service`, `${product}.service`]
    : [];

/** The unit that has started this process. */
export function findUnit(installation: Installation, pid: number): string | undefined {
  const groups = readProcessFile(pid, 'cgroup') ?? '';
  return listUnits(installation).find(name => groups.includes(`/${name}\n`));
}

/** It lies beside redis.conf, so that a backup of that folder has it. */
export const locateSecret = (file: string): string => `${file}.pacemaker`;

function locate(
  product: Product,
  { bin, config }: Parameters,
): Pick<Installation, 'product' | 'program' | 'file'> {
  const [flatFile, nestedFile] = listUsualFiles(product);
  const usualFile = existsSync(flatFile) ? flatFile : nestedFile;
  return { product, program: bin || `/usr/bin/${product}-server`, file: config || usualFile };
}

/** A package of Valkey can add links with the names of Redis. */
const identifyProduct = (program: string): Product =>
  basename(realpathSync(program)).startsWith('valkey') ? 'valkey' : 'redis';

/** Returns the problem as a text. */
export function findInstallation(parameters: Parameters): Installation | string {
  const installed = PRODUCTS.map(product => locate(product, parameters)).filter(
    ({ product, program, file }) =>
      existsSync(program) && identifyProduct(program) === product && existsSync(file),
  );
  // The installation of the other product must not change a server that is set up.
  const prepared = installed.filter(({ file }) => existsSync(locateSecret(file)));
  const [found, other] = prepared.length === 1 ? prepared : installed;
  if (found === undefined) {
    const { program, file } = locate('redis', parameters);
    return `${existsSync(program) ? file : program} is missing; install the package redis-server or valkey-server`;
  }
  if (other !== undefined)
    return 'both Redis and Valkey are installed; remove the package of the one that has no keys';

  const user = parameters.user || found.product;
  const account = findAccount(user);
  if (account === undefined)
    return `the account ${user} is missing; install the package ${found.product}-server`;

  const folder = parameters.rundir || `/run/${found.product}`;
  return {
    ...found,
    account,
    socket: join(folder, `${found.product}.sock`),
    pidFile: join(folder, `${found.product}-server.pid`),
    port: Number(parameters.port || USUAL_PORT),
  };
}
