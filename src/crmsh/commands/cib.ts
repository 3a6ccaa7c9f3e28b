import { existsSync, mkdirSync, readdirSync, unlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { findShadowFile, findShadowFolder } from '../../client/shadow-file.ts';
import { formatInputProblem } from '../../core/base/encoding.ts';
import { emptyCib } from '../../core/cib/empty.ts';
import { createPatchset } from '../../core/cib/patchset/create.ts';
import { reuseEqualBranches } from '../../core/xml/edit.ts';
import { child, element, withChildren, type XmlElement } from '../../core/xml/element.ts';
import { formatXml } from '../../core/xml/format.ts';
import { withConfiguration } from '../../planning/change.ts';
import { readXmlFile } from '../../system/input-file.ts';
import { writePrivateFile } from '../../system/private-file.ts';
import { admitChange } from '../cib/admit.ts';
import { sendChange } from '../cib/stop-before-delete.ts';
import type { Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';

const getShadowFolder = (session: Session): string => findShadowFolder(session.environment);

const getShadowFile = (session: Session, name: string): string => findShadowFile(session.environment, name);

const isShadowName = (name: string | undefined): name is string =>
  name !== undefined && /^[\w.-]+$/.test(name);

function listShadows(session: Session): readonly string[] {
  try {
    return readdirSync(getShadowFolder(session))
      .filter(name => name.startsWith('shadow.'))
      .map(name => name.slice('shadow.'.length))
      .sort();
  } catch {
    return [];
  }
}

/** Selects the CIB for all further commands: a shadow CIB or, without a name, the live cluster. */
export async function selectShadow(session: Session, name: string | undefined): Promise<boolean> {
  if (name !== undefined && !existsSync(getShadowFile(session, name))) {
    return session.error(`shadow CIB ${name} does not exist; "cib list" shows all`);
  }
  await session.reset();
  session.shadow = name;
  if (name === undefined) delete session.environment.CIB_shadow;
  else session.environment.CIB_shadow = name;
  return true;
}

/** Executes a function with the live cluster instead of the selected shadow CIB. */
async function withLiveCluster<T>(session: Session, execute: () => Promise<T>): Promise<T> {
  const { shadow } = session;
  await selectShadow(session, undefined);
  try {
    return await execute();
  } finally {
    if (shadow !== undefined) await selectShadow(session, shadow);
  }
}

function readShadow(session: Session, name: string): XmlElement | undefined {
  const parsed = readXmlFile(getShadowFile(session, name));
  return parsed.ok ? parsed.root : undefined;
}

/** Writes a shadow CIB and selects it. */
function saveShadow(session: Session, name: string, cib: XmlElement): Promise<boolean> {
  mkdirSync(getShadowFolder(session), { recursive: true });
  writePrivateFile(getShadowFile(session, name), formatXml(cib, { pretty: true }));
  return selectShadow(session, name);
}

const getConfiguration = (cib: XmlElement): XmlElement =>
  child(cib, 'configuration') ?? element('configuration');

async function createShadow(session: Session, operands: readonly string[]): Promise<boolean> {
  const keywords = ['withstatus', 'force', '--force', 'empty'];
  const name = operands.find(word => !keywords.includes(word)) ?? session.shadow;
  if (!isShadowName(name)) return session.error('usage: new NAME [withstatus] [force] [empty]');
  const isForced = session.options.force || operands.includes('force') || operands.includes('--force');
  if (existsSync(getShadowFile(session, name)) && !isForced) {
    return session.error(`shadow CIB ${name} already exists; "force" overwrites it`);
  }
  const source = operands.includes('empty')
    ? emptyCib()
    : await withLiveCluster(session, () => session.queryCib());
  if (source === undefined) return false;
  const cib = operands.includes('withstatus')
    ? source
    : withChildren(source, [getConfiguration(source), element('status')]);
  const ok = await saveShadow(session, name, cib);
  session.info(`shadow CIB ${name} was created and is now in use`);
  return ok;
}

async function commitShadow(session: Session, operand: string | undefined): Promise<boolean> {
  if (session.plannedShadow !== undefined)
    return session.error('for this plan, type "cib use live" and then "cib commit NAME --plan"');
  const name = operand ?? session.shadow;
  if (name === undefined) return session.error('no shadow CIB is in use; give the name of one');
  const shadow = readShadow(session, name);
  if (shadow === undefined) return session.error(`shadow CIB ${name} does not exist or is not valid XML`);
  const configuration = child(shadow, 'configuration');
  if (configuration === undefined) return session.error(`shadow CIB ${name} has no configuration`);
  return withLiveCluster(session, async () => {
    const original = await session.queryCib();
    if (original === undefined) return false;
    const cib = reuseEqualBranches(original, withConfiguration(original, configuration));
    session.hasLoadedText = true;
    const write = {
      kind: 'cib',
      operation: 'replace',
      section: 'configuration',
      input: configuration,
    } as const;
    const admitted = await admitChange(session, { before: original, after: cib, write, isFromText: true });
    if (admitted === undefined) return false;

    return sendChange(
      session,
      admitted,
      ({ message }) => `the cluster refused the configuration: ${message}`,
    );
  });
}

/** Prints the changes from the live configuration to the selected shadow CIB as a patchset. */
async function printDifference(session: Session): Promise<boolean> {
  const name = session.shadow;
  const shadow = name === undefined ? undefined : readShadow(session, name);
  if (shadow === undefined) return session.error('no shadow CIB is in use; "cib use NAME" selects one');
  const liveCib = await withLiveCluster(session, () => session.queryCib());
  if (liveCib === undefined) return false;
  const before = withChildren(liveCib, [getConfiguration(liveCib)]);
  const after = withChildren(liveCib, [getConfiguration(shadow)]);
  const patchset = createPatchset(before, after, { withoutVersions: true });
  if (patchset !== undefined) session.write(formatXml(patchset, { pretty: true }));
  return true;
}

async function importShadow(session: Session, file: string | undefined, operand?: string): Promise<boolean> {
  const name =
    operand ?? (file === undefined ? undefined : basename(file).replace(/(\.xml)?(\.bz2|\.gz)?$/, ''));
  if (file === undefined || !isShadowName(name)) return session.error('usage: import FILE [NAME]');
  const parsed = readXmlFile(file);
  if (!parsed.ok) return session.error(formatInputProblem(file, parsed));
  if (parsed.root.name !== 'cib') return session.error(`${file} is not a CIB: its root element is not <cib>`);
  return saveShadow(session, name, parsed.root);
}

function deleteShadow(session: Session, operand: string | undefined): boolean | Promise<boolean> {
  const name = operand ?? session.shadow;
  if (!isShadowName(name)) return session.error('usage: delete NAME');
  if (!existsSync(getShadowFile(session, name))) return session.error(`shadow CIB ${name} does not exist`);
  unlinkSync(getShadowFile(session, name));
  return session.shadow === name ? selectShadow(session, undefined) : true;
}

export const CIB_LEVEL: Level = {
  name: 'cib',
  commands: {
    new: {
      usage: '[NAME] [withstatus] [force] [empty]',
      summary: 'create a shadow CIB from the live configuration and use it',
      hasPlan: false,
      disturbsProcedures: false,
      help: `withstatus  also copy the status
force       overwrite an existing shadow CIB
empty       begin with an empty configuration`,
      run: (session, { words }) => createShadow(session, words.slice(1)),
    },
    use: {
      usage: '[NAME | live]',
      otherWords: ['withstatus'],
      summary: 'use a shadow CIB for all further commands, or the live cluster again',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => selectShadow(session, words[1] === 'live' ? undefined : words[1]),
      complete: listShadows,
    },
    reset: {
      usage: '[NAME]',
      summary: 'replace a shadow CIB by the live configuration',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => {
        const name = words[1] ?? session.shadow;
        return isShadowName(name)
          ? createShadow(session, [name, 'force'])
          : session.error('usage: reset NAME');
      },
      complete: listShadows,
    },
    delete: {
      usage: '[NAME]',
      summary: 'delete a shadow CIB',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => deleteShadow(session, words[1]),
      complete: listShadows,
    },
    commit: {
      usage: '[NAME]',
      summary: 'replace the live configuration by that of a shadow CIB',
      hasPlan: true,
      disturbsProcedures: false,
      run: (session, { words }) => commitShadow(session, words[1]),
      complete: listShadows,
    },
    diff: {
      usage: '',
      summary: 'show the changes that "cib commit" would make',
      hasPlan: true,
      disturbsProcedures: false,
      run: printDifference,
    },
    list: {
      usage: '',
      summary: 'list the shadow CIBs',
      hasPlan: true,
      disturbsProcedures: false,
      run: session => {
        for (const name of listShadows(session)) session.writeLine(name);
        return true;
      },
    },
    import: {
      usage: 'FILE [NAME]',
      summary: 'create a shadow CIB from a CIB file',
      hasPlan: false,
      disturbsProcedures: false,
      run: (session, { words }) => importShadow(session, words[1], words[2]),
    },
  },
};
