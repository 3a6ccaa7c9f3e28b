/** Chooses the first primary of Redis, or refuses. */

import { randomBytes } from 'node:crypto';
import { isIPv6 } from 'node:net';
import { type Failure, failWith, failWithAny } from '../../core/base/failure.ts';
import type { Values } from '../../core/crm-language/recipes/parameter-types.ts';
import { nameRecord } from '../../core/redis/record.ts';
import { attribute } from '../../core/xml/element.ts';
import type { RedisFacts } from '../../databases/redis/steps.ts';
import { findStockRecord } from '../../planning/procedures/databases/redis-change-over.ts';
import { findStoreRecord } from '../../planning/procedures/databases/redis-servers.ts';
import type { Request } from './request.ts';
import { canStartService } from './request-checks.ts';
import type { Choice, Server } from './servers.ts';

type Redis = Server<RedisFacts>;

const USUAL_PORT = '6379';
/** People paste the printed command as it is. All hosts get the same one. */
const SUGGESTED_PASSWORD = randomBytes(18).toString('base64url');

/** The record outlasts the deletion of the resource. */
function findLastPrimary(request: Request): { readonly node: string | undefined; readonly name: string } {
  const stockRecord = findStockRecord(request);
  const node = findStoreRecord(request)?.primary;
  return node === undefined && stockRecord !== undefined
    ? { node: attribute(stockRecord, 'value'), name: attribute(stockRecord, 'name') ?? '' }
    : { node, name: nameRecord(request.server) };
}

const joinNames = (servers: readonly Redis[], separator: string): string =>
  servers.map(({ name }) => name).join(separator);

function formatValues(primary: string, holders: readonly Redis[]): string {
  const others = holders.filter(({ name }) => name !== primary);
  return others.length === 0 ? `primary=${primary}` : `primary=${primary} replace=${joinNames(others, ',')}`;
}

function listDataObstacles(request: Request, servers: readonly Redis[]): readonly string[] {
  const { primary, replaced } = request;
  const holders = servers.filter(({ hasData }) => hasData);
  const record = findLastPrimary(request);
  // The record shows nothing about a server that has run outside the cluster since, so it alone never recommends a primary.
  const last = holders.find(({ name }) => name === record.node);

  if (primary === undefined) {
    if (holders.length === 0)
      return replaced.length === 0 ? [] : ['replace= needs primary=, the node to copy'];
    const facts = `Redis has keys on ${joinNames(holders, ' and ')}, and all servers become copies of the first primary`;
    const obvious = holders.length === 1 ? holders[0] : undefined;
    if (obvious !== undefined)
      return [`${facts}; add "${formatValues(obvious.name, holders)}" to serve those of ${obvious.name}`];
    return [`${facts}; name the node whose keys count with primary=NODE, and the others with replace=NODE,…`];
  }

  // The first command is repeated after the deletion of the service, but the primary has moved since.
  const servesAlone = holders.some(({ name, isRunning }) => name === primary && isRunning);
  if (last !== undefined && last.name !== primary && !servesAlone)
    return [
      `${last.name} was the last primary, so ${primary} can lack keys. If no server has run outside the cluster since, give "${formatValues(last.name, holders)}". If ${primary} has, delete that record with "crm_attribute --name ${record.name} --delete"`,
    ];

  const endangered = holders.filter(({ name }) => name !== primary && !replaced.includes(name));
  return endangered.map(
    ({ name }) =>
      `${name} has keys, which a copy of ${primary} would overwrite; "${formatValues(primary, holders)}" moves them aside`,
  );
}

/** With `appendonly`, a start by the unit would be empty, and its stop would overwrite the dump. */
function describeIgnoredDump({
  name,
  ignoredDump: dump,
  isRunning,
  isAppendOnly,
  file,
}: Redis): readonly string[] {
  if (dump === undefined) return [];

  const start = `${isAppendOnly ? `echo 'appendonly no' >> ${file} && ` : ''}systemctl start redis-server`;
  if (!isRunning)
    return [
      `${name}: the keys of ${dump} are in no append-only file, and only a running Redis can write that; run "${start}" there, and repeat the command`,
    ];
  return [
    `${name}: Redis runs without the keys of ${dump}, and its stop would overwrite them; run "cp -p ${dump} ${dump}.kept && systemctl stop redis-server && mv ${dump}.kept ${dump} && ${start}" there, and repeat the command. If you have deleted these keys, run "redis-cli save" instead`,
  ];
}

function listensOn({ addresses }: Redis, ip: string): boolean {
  const wildcards = isIPv6(ip) ? ['::*', '::'] : ['*', '0.0.0.0'];
  return addresses.some(address => address === ip || wildcards.includes(address));
}

/** The replicas and the clients must reach each server. The set-up opens no server to the network itself. */
export function listAccessObstacles(server: Redis, leader: Redis, ip: string): readonly string[] {
  const { name, file, port, passwordDigest, isProtected } = server;
  const formatAddition = (lines: readonly string[]): string =>
    `"printf '%s\\n' ${lines.map(line => `'${line}'`).join(' ')} >> ${file}"`;

  // A new password serves only if no other host has one.
  const lacksPassword = isProtected && passwordDigest === undefined && leader.passwordDigest === undefined;
  const missing = [
    ...(listensOn(server, ip) ? [] : [isIPv6(ip) ? 'bind * ::*' : 'bind * -::*']),
    ...(lacksPassword ? [`requirepass ${SUGGESTED_PASSWORD}`] : []),
  ];
  if (missing.length > 0)
    return [`${name}: Redis does not admit other hosts at ${ip}; ${formatAddition(missing)} opens it`];
  if (passwordDigest !== leader.passwordDigest)
    return [
      `${name} and ${leader.name} have different passwords for Redis; copy the line requirepass of ${leader.file} on ${leader.name} to ${name}`,
    ];
  if (port !== leader.port)
    return [
      `${name}: Redis has the port ${port}, and that of ${leader.name} has ${leader.port}; ${formatAddition([`port ${leader.port}`])} changes it`,
    ];
  return [];
}

export function chooseRedis(
  request: Request,
  servers: readonly Redis[],
  { ip = '' }: Values,
): Choice | Failure {
  const leader = servers.find(({ name }) =>
    request.primary === undefined ? canStartService(request, name) : name === request.primary,
  );
  if (leader === undefined) return failWith('no node can start a service now');

  const ofData = listDataObstacles(request, servers);
  const obstacles = [
    ...(ofData.length > 0 ? ofData : describeIgnoredDump(leader)),
    ...servers.flatMap(server => listAccessObstacles(server, leader, ip)),
  ];
  return (
    failWithAny(obstacles) ?? {
      leader: leader.name,
      values: leader.port === USUAL_PORT ? {} : { port: leader.port },
    }
  );
}
