/** The program that holds the connections of `connections.ts`. It runs in the network of the clients. */
import { type Connection, createConnection } from 'mariadb';
import type { Answer, Request } from './connections.ts';

const connections = new Map<string, Promise<Connection>>();

async function connect({ name, host, user, connectMs, silenceMs }: Request): Promise<Connection> {
  const connection = await createConnection({
    host,
    user,
    password: 'secret',
    multipleStatements: true,
    bigIntAsNumber: true,
    connectTimeout: connectMs,
    // Unlike `destroy`, this sends no KILL, which would cancel the wait of a commit.
    socketTimeout: silenceMs,
    // A host that has lost its power closes no connection.
    keepAliveDelay: connectMs,
  });
  return connection.on('error', () => connections.delete(name));
}

async function answer(request: Request): Promise<Answer> {
  const { id, name, sql } = request;
  let connection: Connection | undefined;
  try {
    connection = await connections.getOrInsertComputed(name, () => connect(request));
    return { id, rows: await connection.query(sql) };
  } catch (error) {
    if (!connection?.isValid()) connections.delete(name);
    return { id, error: String(error) };
  }
}

process.on('message', async (request: Request) => process.send?.(await answer(request)));
process.on('disconnect', () => process.exit());
