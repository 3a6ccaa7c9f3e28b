import { lookUp } from '../../core/base/table.ts';
import { RISK_KINDS } from '../../planning/risks/risk.ts';
import { runTool } from '../cib/tool.ts';
import type { Level } from '../session/command.ts';
import type { Session } from '../session/session.ts';
import { ROOT } from '../shell/levels.ts';

/** Options of `crm_mon` for the words of `crm status`. */
const STATUS_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  full: [
    '--inactive',
    '--group-by-node',
    '--show-detail',
    '--show-node-attributes',
    '--failcounts',
    '--operations',
    '--timing-details',
  ],
  bynode: ['--group-by-node'],
  inactive: ['--inactive'],
  ops: ['--operations'],
  timing: ['--timing-details'],
  failcounts: ['--failcounts'],
  verbose: ['--verbose'],
  quiet: ['--quiet'],
  html: ['--output-as', 'html'],
  xml: ['--output-as', 'xml'],
  tickets: ['--tickets'],
  noheaders: ['--hide-headers'],
  detail: ['--show-detail'],
  brief: ['--brief'],
  simple: ['--simple-status'],
};

/** Options of `crm_report` for those that crmsh names otherwise. */
const REPORT_OPTIONS: Readonly<Record<string, readonly string[]>> = {
  '-E': ['--logfile'],
  '-v': ['--verbose'],
  '-Q': [],
};

async function printStatus(session: Session, words: readonly string[]): Promise<boolean> {
  const options: string[] = [];
  for (const word of words) {
    const wordOptions = lookUp(STATUS_OPTIONS, word) ?? (word.startsWith('-') ? [word] : undefined);
    if (wordOptions === undefined) {
      return session.error(
        `status: unknown word "${word}"; valid: ${Object.keys(STATUS_OPTIONS).join(', ')}`,
      );
    }
    options.push(...wordOptions);
  }
  return runTool(session, 'crm_mon', ['-1', ...options]);
}

export const ROOT_LEVEL: Level = {
  name: ROOT,
  commands: {
    status: {
      usage: `[${Object.keys(STATUS_OPTIONS).join(' | ')} …]`,
      summary: 'show the status of nodes and resources',
      hasPlan: true,
      disturbsProcedures: false,
      help: 'Each word selects options of crm_mon. The options themselves are accepted, too.',
      aliases: ['st'],
      run: (session, { words }) => printStatus(session, words.slice(1)),
      complete: () => Object.keys(STATUS_OPTIONS),
    },
    report: {
      usage: '[-f TIME] [-t TIME] [DEST]',
      checksOperands: true,
      summary: 'collect logs, configuration and status of all nodes in one archive',
      hasPlan: false,
      disturbsProcedures: false,
      help: 'Runs crm_report; "crm_report --help" shows all options. Without TIME, the report begins 12 hours ago.',
      run: (session, { words: [, ...words] }) => {
        const args = words.flatMap(word => lookUp(REPORT_OPTIONS, word) ?? word);
        const hasBegin = args.some(word => /^(-f|--from)/.test(word));
        return runTool(session, 'crm_report', hasBegin ? args : ['--from', '12 hours ago', ...args]);
      },
    },
    plan: {
      usage: 'FILE [update]',
      otherWords: ['replace', 'push'],
      summary: 'show the difference, the actions and the interruptions if FILE became the configuration',
      hasPlan: false,
      disturbsProcedures: false,
      help: `With "update", objects that are not in FILE are kept.
"configure load {replace | update} FILE --token TOKEN" commits the plan, unless the cluster has changed meanwhile.`,
      run: async (session, { words: [, file, method = 'replace'] }) => {
        if (file === undefined || session.options.plan)
          return session.error('usage: plan FILE [update]; "configure load" commits the file');
        const { Shell } = await import('../shell/shell.ts');
        return new Shell(session).executeWords(['configure', 'load', method, file, '--plan']);
      },
    },
    apply: {
      usage: '{FILE | -} [--check | --offline] [--json] [--allow RISK,…]',
      summary: 'make the configuration match a file, and keep what operators and agents have written',
      hasPlan: false,
      disturbsProcedures: true,
      isProcedure: true,
      help: `It deletes only objects and attributes that an earlier "apply" has set, and stops a resource before its deletion.
A line "script RECIPE PARAMETER=VALUE …" stands for the statements of that recipe.
--check    change nothing; exit with 0 for no difference, 2 for a difference, 1 for an error
--offline  without a cluster: exit with 0 if the file is valid, and its services survive the loss of any node
--json     print "changed" and the plan as JSON
--allow    accept risks of these kinds: ${RISK_KINDS.join(', ')}`,
      run: async (session, { words }) => (await import('./apply.ts')).runApply(session, words.slice(1)),
    },
    export: {
      usage: '[FILE]',
      summary: 'write the configuration as a file for "apply", without state and without secrets',
      hasPlan: false,
      disturbsProcedures: false,
      run: async (session, { words: [, file = '-'] }) =>
        (await import('./apply.ts')).runExport(session, file),
    },
    sweep: {
      usage: '[pairs]',
      summary:
        'simulate the loss of each node and each site of a database, or of each pair of nodes, and show which resources are down afterwards',
      hasPlan: true,
      disturbsProcedures: false,
      run: async (session, { words }) => {
        const { sweepNodes } = await import('./sweep.ts');
        const cib = await session.queryCib();
        return (
          cib !== undefined && sweepNodes(session, cib, words.includes('pairs') ? 'pair' : 'node-and-site')
        );
      },
    },
    verify: {
      usage: '[scores]',
      summary: 'check the configuration for errors; with "scores", also show the allocation scores',
      hasPlan: true,
      disturbsProcedures: false,
      run: async (session, { words }) => {
        const { verifyDraft } = await import('../cib/commit.ts');
        const ok = await verifyDraft(session);
        session.draft = undefined;
        if (!words.includes('scores')) return ok;
        return (await runTool(session, 'crm_simulate', ['-sL'])) && ok;
      },
      complete: () => ['scores'],
    },
  },
};
