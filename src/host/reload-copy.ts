/**
 * Release 0.1.0 saves no status. So `ExecReload` of `pacemaker.service` copies the CIB to a file, which becomes the saved
 * status of the next `pacemakerd`. A release that saves its status deletes the copy before it ends.
 */
import { existsSync, readFileSync, unlinkSync } from 'node:fs';
import { sectionOf } from '../core/cib/sections.ts';
import { selectSavedStatus } from '../core/daemons/cib-manager/saved-status.ts';
import type { NodeId } from '../core/model/names.ts';
import { attribute, childrenNamed, walk, type XmlElement } from '../core/xml/element.ts';
import { parseXml } from '../core/xml/parse.ts';
import type { Log } from './log.ts';
import type { StatusStore } from './status-store.ts';

export class ReloadCopy {
  readonly #path: string;
  readonly #log: Pick<Log, 'write'>;

  constructor(path: string, log: Pick<Log, 'write'>) {
    this.#path = path;
    this.#log = log;
  }

  /** Replaces the content of the store, which can be from before a return to 0.1.0, and deletes the copy. */
  moveTo(store: StatusStore, node: NodeId): void {
    if (!existsSync(this.#path)) return;
    store.clear();
    const cib = this.#read();
    for (const [name, part] of cib === undefined ? [] : splitStatus(cib, node)) store.save(name, part);
    this.delete();
  }

  delete(): void {
    try {
      if (existsSync(this.#path)) unlinkSync(this.#path);
    } catch (error) {
      this.#log.write('err', `cannot delete ${this.#path}: ${(error as Error).message}`);
    }
  }

  #read(): XmlElement | undefined {
    let problem: string;
    try {
      const parsed = parseXml(readFileSync(this.#path, 'utf8'));
      if (parsed.ok) return parsed.root;
      problem = `line ${parsed.line}: ${parsed.message}`;
    } catch (error) {
      problem = (error as Error).message;
    }
    this.#log.write('err', `cannot read the status of the previous pacemakerd in ${this.#path}: ${problem}`);
    return undefined;
  }
}

/** The parts by the names under which the CIB manager and the controller save them. */
function splitStatus(cib: XmlElement, node: NodeId): readonly (readonly [string, XmlElement])[] {
  const states = childrenNamed(sectionOf(cib, 'status') ?? cib, 'node_state');
  const peers = states.filter(state => attribute(state, 'crmd') === 'online');
  const cluster = selectSavedStatus(
    cib,
    peers.map(state => attribute(state, 'uname') ?? ''),
  );
  const histories = states
    .filter(state => attribute(state, 'id') === node)
    .flatMap(state => [...walk(state)].filter(({ name }) => name === 'lrm_resource'));
  return [
    [cluster.name, cluster],
    ...histories.map(history => [`history-${attribute(history, 'id')}`, history] as const),
  ];
}
