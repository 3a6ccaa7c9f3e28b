/** `pacemaker-web`: serves the page and the API. */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { getRequestListener } from '@hono/node-server';
import type { NodePaths } from '../core/model/node-paths.ts';
import { replaceFileSync } from '../system/replace-file.ts';
import { createApp, createMonitoringApp } from './app.ts';
import {
  type CertificateSource,
  issueCertificates,
  listHostNames,
  renewCertificate,
} from './certificate-source.ts';
import { openEndedSessions } from './ended-sessions.ts';
import { History } from './history.ts';
import { checkPasswordAt } from './login.ts';
import { printError } from './output.ts';
import { Peers } from './peers.ts';
import { createReviser } from './secret-revisions.ts';
import type { Services } from './services.ts';
import { Sessions } from './sessions.ts';

export interface ServerOptions {
  readonly services: Pick<
    Services,
    'cluster' | 'agents' | 'files' | 'queryPlanner' | 'validate' | 'account' | 'log'
  >;
  readonly paths: NodePaths;
  readonly address: string;
  readonly port: number;
  /** The port for load balancers and monitoring, without encryption. */
  readonly plainPort?: number | undefined;
  /** The host in the address of the page. Default: the address, or the host name for a server on all addresses. */
  readonly name?: string | undefined;
  readonly proxy?: URL | undefined;
  readonly pageFolder: string;
  /** Default: the authority of the cluster. */
  readonly certificate?: CertificateSource | undefined;
  /** Default: 1.2. */
  readonly minTlsVersion?: 'TLSv1.2' | 'TLSv1.3' | undefined;
}

/** TLS 1.2 gets only ciphers with forward secrecy and authenticated encryption. All of TLS 1.3 have both. */
const CIPHERS = 'ECDHE+AESGCM:ECDHE+CHACHA20';
const LOOPBACK = /^(?:127\.\d+\.\d+\.\d+|::1|localhost)$/;
const PEER_INTERVAL_MS = 5000;

/** Rejects if a port is in use. */
export async function startServer(options: ServerOptions): Promise<Services> {
  const {
    paths,
    address,
    plainPort,
    name = ['0.0.0.0', '::'].includes(address) ? hostname() : address,
  } = options;
  const secret = readSecret(paths);
  // Passwords must not cross the network in plain text.
  const isPlain = options.certificate === undefined && LOOPBACK.test(address);
  const services = {
    ...createServices(options, secret),
    proxy: options.proxy,
    plainHostName: isPlain ? name : undefined,
  };
  const monitoring = createMonitoringApp(services);
  const server = isPlain ? createServer() : await createTlsServer(options, secret, name);
  // HAProxy's usual check is a request of HTTP/1.0 without the header Host.
  const serve = ({ fetch }: typeof monitoring) => getRequestListener(fetch, { hostname: 'localhost' });
  server.on('request', serve(createApp(services, monitoring, options.pageFolder)));
  const port = await listen(server, address, options.port);
  if (plainPort !== undefined) await listen(createServer(serve(monitoring)), address, plainPort);
  const { peers, key, cluster } = services;
  peers.origin =
    options.proxy?.origin ?? `${isPlain ? 'http' : 'https'}://${isIPv6(name) ? `[${name}]` : name}:${port}`;
  replacePrivateFile(paths.webAddressFile, `${peers.origin}/?key=${key}\n`);
  cluster.once('update', () => void peers.exchange());
  setInterval(() => void peers.exchange(), PEER_INTERVAL_MS).unref();
  return services;
}

function createServices({ services, paths }: ServerOptions, secret: Buffer): Services {
  const sessions = new Sessions(secret, openEndedSessions(join(paths.webFolder, 'ended-sessions.json')));
  // systemd deletes the file when the server stops. In the demo, the printed address stays valid.
  const oldKey =
    existsSync(paths.webAddressFile) && URL.parse(readAddress(paths.webAddressFile))?.searchParams.get('key');
  return {
    ...services,
    sessions,
    key: oldKey || randomBytes(24).toString('base64url'),
    reviseSecrets: createReviser(secret),
    peers: new Peers(services.cluster, sessions, secret),
    history: new History(services.cluster, join(paths.webFolder, 'history')),
    checkPassword: checkPasswordAt(paths.loginSocket),
  };
}

/** Without a secret of the cluster, the node creates its own: sessions and the authority are then valid only there. */
function readSecret({ webSecretFile, webFolder }: NodePaths): Buffer {
  const file = existsSync(webSecretFile) ? webSecretFile : join(webFolder, 'secret');
  if (!existsSync(file)) replacePrivateFile(file, randomBytes(32).toString('hex'));
  const secret = readFileSync(file);
  if (secret.length < 32) throw new Error(`${file} has less than 32 bytes`);
  return secret;
}

async function createTlsServer(
  { certificate, paths, minTlsVersion = 'TLSv1.2' }: ServerOptions,
  secret: Buffer,
  name: string,
): Promise<Server> {
  const source = certificate ?? issueCertificates(secret, () => [name, ...listHostNames()]);
  const first = await source();
  if (first.authority !== undefined)
    replacePrivateFile(join(paths.webFolder, 'authority.pem'), first.authority);
  const settings = { ciphers: CIPHERS, minVersion: minTlsVersion };
  const server = createSecureServer({ ...first, ...settings });
  renewCertificate(server, { source, first, settings, reportProblem: printError });
  return server;
}

function replacePrivateFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  replaceFileSync(path, text);
}

async function listen(server: Server, address: string, port: number): Promise<number> {
  await once(server.listen(port, address), 'listening');
  return (server.address() as AddressInfo).port;
}

export const readAddress = (addressFile: string): string => readFileSync(addressFile, 'utf8').trim();
