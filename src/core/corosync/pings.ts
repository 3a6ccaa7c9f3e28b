/**
 * The pings with which knet tests each link. After a pause of a host, its links pass nothing until three pings were answered.
 * By default that takes three quarters of the token timeout, so a host that is back in time would still be fenced.
 */
import type { Section } from './document.ts';
import { changeLink, listLinks, readLinkOptions } from './links.ts';
import { readCorosyncTimes } from './times.ts';

/** knet sends its pings only at multiples of this time. */
const TICK_MS = 200;
/** Each ping costs processor time, so the interval grows with the cluster. */
const PEERS_PER_TICK = 4;

const TIMEOUT = 'knet_ping_timeout';

/** Corosync would derive the same timeout. It is written down because pcs changes no link that has only an interval. */
function computePings(document: Section): ReadonlyMap<string, string> {
  const { nodeCount, tokenMs } = readCorosyncTimes(document);
  const ticks = Math.max(1, Math.ceil((nodeCount - 1) / PEERS_PER_TICK));
  const defaultIntervalMs = Math.floor(tokenMs / 4);
  return new Map([
    ['knet_ping_interval', String(Math.min(ticks * TICK_MS, defaultIntervalMs))],
    [TIMEOUT, String(Math.floor(tokenMs / 2))],
  ]);
}

function setPings(document: Section, links: readonly number[]): Section {
  const change = { addresses: new Map(), options: computePings(document) };
  return links.reduce((changed, link) => changeLink(changed, link, change), document);
}

/** For a new cluster. */
export const addPings = (document: Section): Section => setPings(document, listLinks(document));

/**
 * Adapts the pings to a change of the nodes, the token or the links. Values that an administrator has set or deleted stay,
 * and a file without these pings gets none.
 */
export function adjustPings(document: Section, { before }: { readonly before: Section }): Section {
  const previous = [...computePings(before)];
  const hasPings = (source: Section, link: number): boolean =>
    previous.every(([name, value]) => readLinkOptions(source, link).get(name) === value);

  const oldLinks = listLinks(before);
  const isClusterTuned = oldLinks.some(link => hasPings(before, link));
  const shouldFollow = (link: number): boolean =>
    oldLinks.includes(link)
      ? hasPings(before, link) && hasPings(document, link)
      : isClusterTuned && previous.every(([name]) => !readLinkOptions(document, link).has(name));
  return setPings(document, listLinks(document).filter(shouldFollow));
}

/** Another program may have shortened the token. Then knet would switch to a second link only after the ring is lost. */
export function findSlowLinks(document: Section): readonly string[] {
  const links = listLinks(document);
  if (links.length < 2) return [];

  const { tokenMs } = readCorosyncTimes(document);
  const remedy = [...computePings(document)].map(([name, value]) => `${name}=${value}`).join(' ');
  return links
    .filter(link => Number(readLinkOptions(document, link).get(TIMEOUT)) >= tokenMs)
    .map(
      link =>
        `${TIMEOUT} of link ${link} is not shorter than the token timeout, so the loss of that link can get a node fenced: run "crm corosync link update ${link} options ${remedy}"`,
    );
}
