import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { element } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';

/** The comment of an init script with its description. */
const LSB_HEADER = /^### BEGIN INIT INFO\n([\s\S]*?)^### END INIT INFO/m;

/** Agent metadata of an init script, created from its LSB header. */
export async function readLsbMetadata(program: string): Promise<string> {
  const header = LSB_HEADER.exec(await readFile(program, 'utf8').catch(() => ''))?.[1] ?? '';
  const field = (name: string) => new RegExp(`^# ${name}:[ \\t]*(.*)$`, 'm').exec(header)?.[1]?.trim();
  const short = field('Short-Description') ?? basename(program);
  return formatServiceMetadata(basename(program), short, field('Description') ?? short);
}

/** Agent metadata for a service that has none of its own: an init script or a systemd unit. */
export function formatServiceMetadata(name: string, short: string, long: string): string {
  const action = (actionName: string, timeout: number, interval?: number) =>
    element('action', {
      name: actionName,
      timeout: `${timeout}s`,
      interval: interval === undefined ? undefined : `${interval}s`,
    });
  const actions = [
    action('start', 100),
    action('stop', 100),
    action('status', 100),
    action('monitor', 100, 60),
    action('meta-data', 5),
  ];
  return formatXml(
    element('resource-agent', { name, version: '0.1' }, [
      element('version', {}, [], '1.1'),
      element('longdesc', { lang: 'en' }, [], long),
      element('shortdesc', { lang: 'en' }, [], short),
      element('parameters'),
      element('actions', {}, actions),
    ]),
    { pretty: true, declaration: true },
  );
}
