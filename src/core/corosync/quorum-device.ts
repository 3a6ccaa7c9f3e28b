/** The quorum device in corosync.conf: a further host that votes, but runs no services. See corosync-qdevice(8). */
import { adjustQuorum } from './configuration.ts';
import {
  appendSubsection,
  changeSections,
  createSection,
  createSetting,
  findSections,
  findValue,
  type Section,
} from './document.ts';

export interface QuorumDevice {
  readonly host: string;
  readonly port?: string;
  /** `ffsplit`: one vote, for one half of the nodes. `lms`: enough votes for the last node. */
  readonly algorithm: string;
  readonly tieBreaker?: string;
  readonly tls: string;
}

export const findQuorumDeviceHost = (document: Section): string | undefined =>
  findValue(document, 'quorum.device.net.host');

export const hasQuorumDevice = (document: Section): boolean =>
  findSections(document, 'quorum.device').length > 0;

/** Two files have the same quorum device if these texts are equal. */
export const formatQuorumDevice = (document: Section): string =>
  ['host', 'port', 'algorithm', 'tie_breaker', 'tls']
    .map(key => findValue(document, `quorum.device.net.${key}`))
    .join();

/** Replaces the previous quorum device. Its heuristics stay: they test the nodes, and not the server. */
export function setQuorumDevice(document: Section, device: QuorumDevice): Section {
  const { host, port, algorithm, tieBreaker, tls } = device;
  const settings = { tls, host, port, algorithm, tie_breaker: tieBreaker };
  const create = (indentation: string) => {
    const inner = `${indentation}  `;
    const items = Object.entries(settings).flatMap(([key, value]) =>
      value === undefined ? [] : [createSetting(key, value, `${inner}  `)],
    );
    const votes = algorithm === 'ffsplit' ? [createSetting('votes', '1', inner)] : [];
    const net = createSection('net', items, inner);
    const heuristics = findSections(document, 'quorum.device.heuristics');
    return createSection(
      'device',
      [createSetting('model', 'net', inner), ...votes, net, ...heuristics],
      indentation,
    );
  };
  const changed = changeSections(removeQuorumDevice(document), 'quorum', (quorum, index) =>
    index === 0 ? appendSubsection(quorum, 'device', create) : quorum,
  );
  return adjustQuorum(changed);
}

export const removeQuorumDevice = (document: Section): Section =>
  adjustQuorum(changeSections(document, 'quorum.device', () => undefined));
