import { isExpectedFailure } from '../../core/base/failure.ts';
import { lookUp } from '../../core/base/table.ts';
import {
  addNode,
  getNextNodeId,
  isNodeCalled,
  readNodes,
  removeNode,
} from '../../core/corosync/configuration.ts';
import {
  appendSubsection,
  changeSections,
  changeSetting,
  createSection,
  findSections,
  findValues,
  formatDocument,
  type Section,
} from '../../core/corosync/document.ts';
import { adjustPings } from '../../core/corosync/pings.ts';
import { deleteShortConsensus } from '../../core/corosync/timing.ts';
import { describeFailure, quoteForShell } from '../../system/ssh/host-command.ts';
import { readHostFile, writeHostFile } from '../../system/ssh/host-files.ts';
import { checkCorosyncConfiguration } from '../hosts/check-corosync.ts';
import { getCorosyncPath, readCorosyncConfiguration, selectHosts } from '../hosts/cluster-hosts.ts';
import type { Level } from '../session/command.ts';
import { getEditor, getPager } from '../session/programs.ts';
import type { Session } from '../session/session.ts';
import { LINK_COMMAND } from './corosync-link.ts';
import { compareFile, copyFile } from './files-on-hosts.ts';

const STATUS_COMMANDS: Readonly<Record<string, string>> = {
  ring: 'corosync-cfgtool -s',
  quorum: 'corosync-quorumtool -s',
  qdevice: 'corosync-qdevice-tool -sv',
  cpg: 'corosync-cpgtool -e',
};

const STATUS_TOPICS = [...Object.keys(STATUS_COMMANDS), 'qnetd'];

/** Sections that `set` creates if they are missing. Any other name is probably misspelled. */
const KNOWN_SECTIONS = ['totem', 'logging', 'quorum', 'nodelist', 'system', 'resources', 'nozzle'];

const THIS_HOST = { name: 'this host' };

export const COROSYNC_LEVEL: Level = {
  name: 'corosync',
  commands: {
    show: {
      usage: '',
      summary: 'print corosync.conf of this host',
      hasPlan: false,
      disturbsProcedures: false,
      run: async session => {
        const document = session.accept(await readCorosyncConfiguration(session));
        if (document === undefined) return false;
        session.write(formatDocument(document));
        return true;
      },
    },
    status: {
      usage: `[${STATUS_TOPICS.join(' | ')}]`,
      summary:
        'show the links (default), the quorum, the quorum device, the process groups, or the server of the quorum device',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => printStatus(session, words[1] ?? 'ring'),
      complete: () => STATUS_TOPICS,
    },
    link: LINK_COMMAND,
    get: {
      usage: 'PATH',
      summary: 'print all values of a setting, for example of nodelist.node.ring0_addr',
      hasPlan: false,
      disturbsProcedures: false,
      help: 'This is the value in corosync.conf. Corosync uses it after "reload" or a restart.',
      run: async (session, { words }) => {
        const [, path] = words;
        if (path === undefined || words.length > 2) return session.error('usage: get PATH');
        const document = session.accept(await readCorosyncConfiguration(session));
        if (document === undefined) return false;
        const values = findValues(document, path);
        if (values.length === 0) return session.error(`${path} is not set`);
        session.writeLine(values.join('\n'));
        return true;
      },
    },
    set: {
      usage: 'PATH VALUE [INDEX]',
      summary: 'change or add a setting, for example totem.token 5000',
      hasPlan: false,
      disturbsProcedures: false,
      help: `If several sections have the setting, INDEX selects one of them. The first has the index 0.
An empty VALUE removes the setting.`,
      run: (session, { words }) => changeValue(session, words.slice(1)),
    },
    'add-node': {
      usage: 'ADDRESS… [NAME]',
      summary: 'add a node with one address for each link to corosync.conf',
      hasPlan: false,
      disturbsProcedures: false,
      help: '"crm cluster join" on the new host does this and everything else that is needed.',
      aliases: ['add_node'],
      run: (session, { words }) => addNodeEntry(session, words.slice(1)),
    },
    'del-node': {
      usage: 'NAME | ADDRESS',
      summary: 'remove a node from corosync.conf',
      hasPlan: false,
      disturbsProcedures: false,
      help: '"crm cluster remove" also stops the cluster there and deletes the node from the CIB.',
      aliases: ['del_node'],
      run: (session, { words }) => removeNodeEntry(session, words.slice(1)),
    },
    diff: {
      usage: '[--checksum] [NODE …]',
      summary: 'compare corosync.conf between the nodes',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => compareFile(session, [getCorosyncPath(session), ...words.slice(1)]),
    },
    push: {
      usage: '[NODE …]',
      summary: 'copy corosync.conf from this host to other nodes (default: all)',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => pushConfiguration(session, words.slice(1)),
    },
    pull: {
      usage: 'NODE',
      summary: 'copy corosync.conf from another node to this host',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => pullConfiguration(session, words.slice(1)),
    },
    reload: {
      usage: '',
      summary: 'make Corosync on all nodes read its configuration again',
      hasPlan: false,
      disturbsProcedures: false,
      help: `It refuses if the members have different keys, or if the file changes the times of the quorum device.
Such times need a restart: "crm cluster timing", or "crm cluster restart --all".`,
      run: reloadConfiguration,
    },
    edit: {
      usage: '',
      summary: 'open corosync.conf in the editor',
      hasPlan: false,
      disturbsProcedures: false,
      run: editConfiguration,
    },
    log: {
      usage: '',
      summary: 'show the log file of Corosync',
      hasPlan: false,
      disturbsProcedures: false,
      run: async session => {
        const document = session.accept(await readCorosyncConfiguration(session));
        if (document === undefined) return false;
        const path = findValues(document, 'logging.logfile').at(-1);
        if (path === undefined)
          return session.error('no log file is configured; see "journalctl -u corosync"');
        const usesTerminal = session.io.isTerminal;
        const script = `${usesTerminal ? getPager(session) : 'cat'} ${quoteForShell(path)}`;
        return printCommand(session, script, { usesTerminal });
      },
    },
  },
};

/** Executes a command on this host and prints its output. */
async function printCommand(
  session: Session,
  script: string,
  { usesTerminal = false }: { readonly usesTerminal?: boolean } = {},
): Promise<boolean> {
  const result = await session.io.runCommand({ script, usesTerminal });
  session.write(result.output);
  return result.status === 0 || session.error(describeFailure({ ...result, output: '' }));
}

async function reloadConfiguration(session: Session): Promise<boolean> {
  const { findReloadObstacle } = await import('../hosts/reload-obstacles.ts');
  const obstacle = session.options.force ? undefined : await findReloadObstacle(session);
  return obstacle === undefined ? printCommand(session, 'corosync-cfgtool -R') : session.error(obstacle);
}

async function printStatus(session: Session, topic: string): Promise<boolean> {
  if (topic === 'qnetd') return (await import('../setup/quorum-device.ts')).printQuorumServer(session);
  const script = lookUp(STATUS_COMMANDS, topic);
  if (script === undefined) {
    return session.error(`status: unknown word "${topic}"; valid: ${STATUS_TOPICS.join(', ')}`);
  }
  return printCommand(session, script);
}

async function changeValue(session: Session, words: readonly string[]): Promise<boolean> {
  const [path = '', value, indexWord, ...rest] = words;
  const end = path.lastIndexOf('.');
  if (value === undefined || end < 1 || rest.length > 0 || !/^\d*$/.test(indexWord ?? '')) {
    return session.error('usage: set SECTION.KEY VALUE [INDEX]');
  }
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const sectionPath = path.slice(0, end);
  const key = path.slice(end + 1);
  const base =
    findSections(document, sectionPath).length === 0 && KNOWN_SECTIONS.includes(sectionPath)
      ? appendSubsection(document, sectionPath, () => createSection(sectionPath, []))
      : document;
  const sections = findSections(base, sectionPath);
  if (sections.length === 0) return session.error(`corosync.conf has no section ${sectionPath}`);
  if (indexWord === undefined && sections.length > 1) {
    return session.error(
      `corosync.conf has ${sections.length} sections ${sectionPath}; select one: set ${path} ${value} 0…${sections.length - 1}`,
    );
  }
  const selected = Number(indexWord ?? 0);
  if (selected >= sections.length) return session.error(`${sectionPath} has no index ${selected}`);
  const changed = changeSections(base, sectionPath, (section, index) =>
    index === selected ? changeSetting(section, key, value === '' ? undefined : value) : section,
  );
  return saveConfiguration(session, adjustPings(changed, { before: document }));
}

/** Writes corosync.conf of this host if Corosync accepts it. */
async function saveConfiguration(session: Session, document: Section): Promise<boolean> {
  const { runCommand } = session.io;
  const path = getCorosyncPath(session);
  const content = formatDocument(document);
  if (!(await checkCorosyncConfiguration(session, [THIS_HOST], content))) return false;
  const result = await writeHostFile(runCommand, { path, content });
  if (result.status !== 0) return session.error(`cannot write ${path}: ${describeFailure(result)}`);
  session.info('"crm corosync push" copies the file to the other nodes, "crm corosync reload" applies it.');
  return true;
}

const isAddress = (word: string): boolean => /^[\d.]+$|:/.test(word);

async function addNodeEntry(session: Session, words: readonly string[]): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const lastWord = words.at(-1) ?? '';
  const hasName = words.length > 1 && !isAddress(lastWord);
  const addresses = hasName ? words.slice(0, -1) : words;
  const name = lastWord;
  if (addresses.length === 0) return session.error('usage: add-node ADDRESS… [NAME]');
  const nodes = readNodes(document);
  const links = nodes[0]?.addresses.size ?? addresses.length;
  if (addresses.length !== links) {
    return session.error(`the cluster has ${links} links; the new node needs one address for each`);
  }
  const usedWord = [name, ...addresses].find(word => nodes.some(node => isNodeCalled(node, word)));
  if (usedWord !== undefined) return session.error(`corosync.conf already has a node ${usedWord}`);
  const linkNumbers = [...(nodes[0]?.addresses.keys() ?? addresses.keys())];
  const node = {
    id: getNextNodeId(document),
    name,
    addresses: new Map(linkNumbers.map((link, index) => [link, addresses[index] ?? ''])),
  };
  const extended = adjustPings(addNode(document, node), { before: document });
  return saveConfiguration(session, deleteShortConsensus(extended));
}

async function removeNodeEntry(session: Session, words: readonly string[]): Promise<boolean> {
  const [word] = words;
  if (word === undefined || words.length > 1) return session.error('usage: del-node NAME | ADDRESS');
  const document = session.accept(await readCorosyncConfiguration(session));
  if (document === undefined) return false;
  const position = readNodes(document).findIndex(node => isNodeCalled(node, word));
  if (position < 0) return session.error(`corosync.conf has no node ${word}`);
  return saveConfiguration(session, adjustPings(removeNode(document, position), { before: document }));
}

async function pushConfiguration(session: Session, names: readonly string[]): Promise<boolean> {
  const document = session.accept(await readCorosyncConfiguration(session));
  const hosts = document && session.accept(await selectHosts(session, names, { excludesLocal: true }));
  if (document === undefined || hosts === undefined) return false;
  if (!(await checkCorosyncConfiguration(session, hosts, formatDocument(document)))) return false;
  return copyFile(session, [getCorosyncPath(session), ...names]);
}

async function pullConfiguration(session: Session, words: readonly string[]): Promise<boolean> {
  const [name] = words;
  if (name === undefined || words.length > 1) return session.error('usage: pull NODE');
  const path = getCorosyncPath(session);
  const { runCommand } = session.io;
  // This host may not have a corosync.conf yet, so the name is used as it is.
  const source = await readHostFile(runCommand, { host: name, path });
  if (source.status !== 0) return session.error(`cannot read ${path} on ${name}: ${describeFailure(source)}`);
  if (!(await checkCorosyncConfiguration(session, [THIS_HOST], source.output))) return false;
  const result = await writeHostFile(runCommand, { path, content: source.output });
  return result.status === 0 || session.error(`cannot write ${path}: ${describeFailure(result)}`);
}

async function editConfiguration(session: Session): Promise<boolean> {
  const editor = getEditor(session);
  const path = quoteForShell(getCorosyncPath(session));
  // A file that is missing or broken can still be edited.
  const before = await readCorosyncConfiguration(session);
  const isEdited = await printCommand(session, `${editor} ${path}`, { usesTerminal: true });
  if (!isEdited || !(await printCommand(session, `corosync -t -c ${path}`))) return false;

  const edited = await readCorosyncConfiguration(session);
  if (isExpectedFailure(before) || isExpectedFailure(edited)) return true;
  const adjusted = adjustPings(edited, { before });
  if (formatDocument(adjusted) === formatDocument(edited)) return true;

  session.info('the pings of the links were adapted to this change');
  return saveConfiguration(session, adjusted);
}
