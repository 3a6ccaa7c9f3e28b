/** The transient attribute in which a node records its disconnected links of Corosync, such as `2:1 3:1?`. */

export const DOWN_LINKS = '#links-down';

export interface DownLink {
  /** The id of the node at the other end. */
  readonly peer: string;
  readonly link: number;
  /** Otherwise `pacemakerd` has not seen it connected yet, and it may only be late. The attribute has a `?` then. */
  readonly isLasting: boolean;
}

export const isSameLink = (left: DownLink, right: DownLink): boolean =>
  left.peer === right.peer && left.link === right.link;

export const formatDownLinks = (links: readonly DownLink[]): string =>
  links.map(({ peer, link, isLasting }) => `${peer}:${link}${isLasting ? '' : '?'}`).join(' ');

export const parseDownLinks = (text = ''): readonly DownLink[] =>
  [...text.matchAll(/(\d+):(\d+)(\?)?/g)].map(([, peer = '', link, mark]) => ({
    peer,
    link: Number(link),
    isLasting: mark === undefined,
  }));
