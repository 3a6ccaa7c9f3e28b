import { isExpectedFailure } from '../../../core/base/failure.ts';
import { lookUp } from '../../../core/base/table.ts';
import { STATEMENT_KEYWORDS } from '../../../core/crm-language/parse/parse-configuration.ts';
import { checkLoadedAgents } from '../../agents/check.ts';
import { createProviderLookup } from '../../agents/installed.ts';
import { commitDraft, openDraft, reportProblems, verifyDraft } from '../../cib/commit.ts';
import { LOAD_COMMANDS } from '../../cib/load.ts';
import { SHOW_COMMANDS } from '../../cib/show.ts';
import type { Command, InputLine, Level } from '../../session/command.ts';
import type { Session } from '../../session/session.ts';
import { AGENT_COMMANDS } from './agent-commands.ts';
import { EDIT_COMMANDS } from './edit.ts';
import { STATEMENT_HELP } from './statement-help.ts';

/** Creates the command for a statement of crm syntax, such as `primitive web apache …`. */
const createStatementCommand = (keyword: string): Command => ({
  ...(lookUp(STATEMENT_HELP, keyword) ?? { usage: '…', summary: `define a ${keyword}` }),
  hasPlan: true,
  disturbsProcedures: keyword === 'property' || keyword === 'location',
  checksOperands: true,
  run: defineObject,
  complete: async (session, words) =>
    (await import('./complete-statement.ts')).completeStatement(session, words),
});

async function defineObject(session: Session, { text, words }: InputLine): Promise<boolean> {
  const draft = await openDraft(session);
  if (draft === undefined) return false;
  const problems = draft.load(text, 'create', createProviderLookup(session));
  if (problems.length > 0) return reportProblems(session, problems);
  if (words[0] === 'primitive') {
    const { completeLoadedPrimitives } = await import('../../agents/new-primitives.ts');
    await completeLoadedPrimitives(session, 'statement');
  }
  const fitsAgent = await checkLoadedAgents(session, draft, words[0] === 'xml' ? 'warning' : 'error');
  if (!fitsAgent && !(await session.confirmOverride('Accept the statement anyway'))) {
    draft.undoLoad();
    return session.error('nothing was changed; "crm --force" accepts the statement');
  }
  const adjustment = draft.adjustConstraints();
  if (isExpectedFailure(adjustment)) {
    draft.undoLoad();
    return session.error(adjustment.message);
  }
  for (const note of adjustment.notes) session.info(note);
  return true;
}

const ALIASES: Readonly<Record<string, string>> = { master: 'ms', collocation: 'colocation' };

const STATEMENT_COMMANDS: Readonly<Record<string, Command>> = Object.fromEntries(
  STATEMENT_KEYWORDS.filter(keyword => lookUp(ALIASES, keyword) === undefined).map(keyword => [
    keyword,
    {
      ...createStatementCommand(keyword),
      aliases: Object.keys(ALIASES).filter(alias => lookUp(ALIASES, alias) === keyword),
    },
  ]),
);

export const CONFIGURE_LEVEL: Level = {
  name: 'configure',
  commands: {
    ...STATEMENT_COMMANDS,
    ...SHOW_COMMANDS,
    ...EDIT_COMMANDS,
    ...LOAD_COMMANDS,
    ...AGENT_COMMANDS,
    commit: {
      usage: '[force] [--plan | --token TOKEN]',
      otherWords: ['replace'],
      summary: 'verify the changes and send them to the cluster',
      hasPlan: true,
      disturbsProcedures: false,
      help: `Only the changes are sent: concurrent changes of other users to other parts are kept.
With "force", the configuration is committed despite errors. --plan only prints the difference, the actions,
the interruptions and a token; with --token, the commit fails if that plan is no longer true.`,
      run: (session, { words }) => commitDraft(session, { isForced: words.includes('force') }),
    },
    verify: {
      usage: '',
      summary: 'check the configuration, including uncommitted changes, for errors',
      hasPlan: true,
      disturbsProcedures: false,
      run: session => verifyDraft(session),
    },
  },
  leave: async session => {
    const ok = !session.draft?.isChanged || (await commitOrDiscard(session));
    session.draft = undefined;
    return ok;
  },
};

/** Commits the changes unless the user refuses. Without a terminal, or for a single command, there is no question. */
async function commitOrDiscard(session: Session): Promise<boolean> {
  const mustConfirm = session.promptUser !== undefined && !session.isSingleCommand;
  if (mustConfirm && !(await session.confirm('There are uncommitted changes. Commit them'))) return true;
  return commitDraft(session);
}
