/** Looks up accounts in other threads: the name service can be a server that does not answer. */

import { promisify } from 'node:util';
import koffi from 'koffi';
import { CLUSTER_GROUP } from '../../core/cib/access/permissions.ts';
import type { User } from '../../core/messages/client.ts';
import { BlockingQueue, SharedReads, waitAtMost } from '../../system/blocking-queue.ts';
import { readProcessFile } from '../../system/process-table.ts';

export const CLUSTER_USER = 'hacluster';

const NAME_SERVICE = 'the name service';
const USUAL_GROUP_COUNT = 256;
/** After this time, the previous answer is used. */
const PATIENCE_MS = 2000;
/** The longest wait for an account without a previous answer. */
const TIMEOUT_MS = 60_000;

export interface Credentials {
  readonly pid: number;
  readonly uid: number;
  readonly gid: number;
}

interface Entry {
  readonly name: string;
  readonly id: number;
}

function load() {
  const library = koffi.load('libc.so.6');
  // `struct passwd` and `struct group` begin alike.
  const entry = koffi.struct({ name: 'str', password: 'str', id: 'uint32_t' });
  const declare = (name: string, keyType: string) => {
    const call = promisify(library.func(name, koffi.pointer(entry), [keyType]).async);
    return async (key: string | number): Promise<Entry | undefined> => {
      const pointer: unknown = await call(key);
      return pointer === null ? undefined : koffi.decode(pointer, entry);
    };
  };
  return {
    getpwuid: declare('getpwuid', 'uint32_t'),
    getpwnam: declare('getpwnam', 'str'),
    getgrgid: declare('getgrgid', 'uint32_t'),
    getgrnam: declare('getgrnam', 'str'),
    getgrouplist: promisify(library.func('int getgrouplist(str, uint32_t, void *, _Inout_ int *)').async),
    getsockopt: library.func('int getsockopt(int, int, int, void *, _Inout_ uint32_t *)'),
  };
}

let library: ReturnType<typeof load> | undefined;

function accountLibrary(): ReturnType<typeof load> {
  library ??= load();
  return library;
}

async function readGroupIds(user: string, mainGroup: number): Promise<readonly number[]> {
  let ids = new Uint32Array(USUAL_GROUP_COUNT);
  const count: [number] = [ids.length];
  // The call fails if the user has more groups, and sets their number. A missing group can be one that an ACL restricts.
  while ((await accountLibrary().getgrouplist(user, mainGroup, ids, count)) < 0 && count[0] > ids.length)
    ids = new Uint32Array(count[0]);
  return [...ids.subarray(0, count[0])];
}

/** The names of a user's groups. `mainGroup` is the id of one of them. */
export async function readGroups(user: string, mainGroup: number): Promise<readonly string[]> {
  const names: string[] = [];
  for (const id of await readGroupIds(user, mainGroup)) {
    const group = await accountLibrary().getgrgid(id);
    if (group !== undefined) names.push(group.name);
  }
  return names;
}

/** Without an answer, only the main group: the cluster may have to start the server of the name service. */
export async function readClusterGroupIds(mainGroup: number): Promise<readonly number[]> {
  const reading = new BlockingQueue(NAME_SERVICE).run(() => readGroupIds(CLUSTER_USER, mainGroup));
  return (await waitAtMost(reading, PATIENCE_MS)) ?? [mainGroup];
}

async function readUser(uid: number, gid: number): Promise<User> {
  const user = (await accountLibrary().getpwuid(uid))?.name ?? String(uid);
  return { user, groups: await readGroups(user, gid) };
}

export class Accounts {
  readonly getsockopt = accountLibrary().getsockopt;
  /** One thread, because the C library keeps each result in one place. */
  readonly #queue = new BlockingQueue(NAME_SERVICE);
  readonly #reads = new SharedReads<void>();
  /** Root, hacluster and the account of this process. Agents use them, so they need no look-up after the start. */
  readonly #daemons = new Map<number, User>([[0, { user: 'root', groups: [] }]]);
  /** The members, by the last answer for each account. */
  readonly #members = new Map<string, User>();
  #clusterGroup: number | undefined;

  static async load(): Promise<Accounts> {
    const accounts = new Accounts();
    await accounts.#queue.run(() => accounts.#readDaemons());
    return accounts;
  }

  findDaemon(uid: number): User | undefined {
    return this.#daemons.get(uid);
  }

  /** Returns nothing unless the account is a member of haclient. */
  async findMember({ uid, gid }: Credentials): Promise<User | undefined> {
    const key = `${uid} ${gid}`;
    const update = async (): Promise<void> => {
      const user = await readUser(uid, gid);
      if (user.groups.includes(CLUSTER_GROUP)) this.#members.set(key, user);
      else this.#members.delete(key);
    };
    const reading = this.#reads.read(key, () => this.#queue.add(update));
    await waitAtMost(reading, this.#members.has(key) ? PATIENCE_MS : TIMEOUT_MS);
    return this.#members.get(key);
  }

  /** By the kernel, which has the groups of the process's login. */
  hasClusterGroup({ pid, gid }: Credentials): boolean {
    const groups = /^Groups:(.*)/m.exec(readProcessFile(pid, 'status') ?? '')?.[1]?.split(/\s/) ?? [];
    return gid === this.#clusterGroup || groups.includes(String(this.#clusterGroup));
  }

  async #readDaemons(): Promise<void> {
    const { getpwnam, getgrnam } = accountLibrary();
    const clusterUser = await getpwnam(CLUSTER_USER);
    // No ACL applies to it.
    if (clusterUser !== undefined) this.#daemons.set(clusterUser.id, { user: CLUSTER_USER, groups: [] });
    this.#clusterGroup = (await getgrnam(CLUSTER_GROUP))?.id;
    const [uid = 0, gid = 0] = [process.getuid?.(), process.getgid?.()];
    if (!this.#daemons.has(uid)) this.#daemons.set(uid, await readUser(uid, gid));
  }
}
