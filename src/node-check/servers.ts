/** nginx, Apache and HAProxy: their folders of configuration, and their own tests of it. */
import { basename, dirname } from 'node:path';
import { type HostFact, PASSED } from '../core/cib/node-checks.ts';
import { findPath } from './host-lookups.ts';
import type { Inquiry } from './inquiry.ts';

export interface Server {
  readonly kind: keyof typeof SERVER_TESTS;
  /** The first one that exists. */
  readonly programs: readonly string[];
  /** Its files or folders of configuration. Apache has a default of its own. */
  readonly files: readonly string[];
  /** The prefix of nginx. */
  readonly prefix?: string | undefined;
  /** Why its test must not run, or would say nothing about a start. */
  readonly skipReason?: string | undefined;
}

export const SERVER_TESTS = { nginx: 'nginx -t', haproxy: 'haproxy -c', apache: 'apachectl -t' };

export const NGINX_FILE = '/etc/nginx/nginx.conf';
export const NGINX = ['/usr/sbin/nginx', '/usr/local/sbin/nginx'];
export const APACHE = [
  '/usr/sbin/apache2',
  '/usr/sbin/httpd',
  '/usr/sbin/httpd2',
  '/usr/sbin/apache',
  '/opt/IBMHTTPServer/bin/httpd',
];

/** The server that a unit starts with this program and these arguments. */
export function findUnitServer(unit: string, program: string, words: readonly string[]): Server | undefined {
  const listOperands = (option: string): readonly string[] => words.filter((_, i) => words[i - 1] === option);
  if (/^(?:apache2|httpd)\.service$/.test(unit))
    return { kind: 'apache', programs: APACHE, files: listOperands('-f') };
  const [kind, programs] = [basename(program), [program]];
  if (kind === 'haproxy') return { kind, programs, files: listOperands('-f') };
  if (kind !== 'nginx') return undefined;
  return { kind, programs, files: [listOperands('-c')[0] ?? NGINX_FILE], prefix: listOperands('-p')[0] };
}

/** A file directly in a folder such as /etc stands for itself. */
export function listSettingsFolders({ kind, files }: Server): readonly string[] {
  if (kind === 'apache' && files.length === 0) return ['/etc/apache2', '/etc/httpd'];
  return files
    .filter(file => file.startsWith('/'))
    .map(file => /^\/etc\/[^/]+/.exec(file)?.[0] ?? (/^\/[^/]+\/[^/]+\//.test(file) ? dirname(file) : file));
}

/** Returns its outcome, or the reason why there is none. */
export async function testServer(inquiry: Inquiry, server: Server): Promise<HostFact | string> {
  const { kind, programs, files, prefix, skipReason } = server;
  const describeSkip = (reason: string): string => `"${SERVER_TESTS[kind]}" was skipped, because ${reason}`;
  if (skipReason !== undefined) return describeSkip(skipReason);
  if ((kind !== 'apache' && files.length === 0) || !files.every(file => file.startsWith('/')))
    return describeSkip('the path of its configuration is unknown');
  const program = await findPath(inquiry, programs);
  if (program === undefined) return describeSkip('its program is missing');
  const words =
    kind === 'nginx' ? [...files, ...(prefix ? ['-p', prefix] : [])] : files.flatMap(file => ['-f', file]);
  const [outcome, path = ''] = (await inquiry.ask(kind, program, ...words)).split(' ');
  if (!outcome) return describeSkip('it cannot run without a start');
  if (inquiry.isOnStorage(path) || /^(?:\/var)?\/run\//.test(path))
    return describeSkip(`${path} exists only at a start`);
  const value = outcome === PASSED ? PASSED : `"${SERVER_TESTS[kind]}" fails${path && ` at ${path}`}`;
  return { kind: 'test', name: kind, value };
}
