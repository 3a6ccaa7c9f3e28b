/** CodeMirror for crm syntax. */
import { autocompletion, type CompletionContext, type CompletionResult } from '@codemirror/autocomplete';
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { StreamLanguage, syntaxHighlighting } from '@codemirror/language';
import { setDiagnostics } from '@codemirror/lint';
import { searchKeymap } from '@codemirror/search';
import { EditorState, Transaction } from '@codemirror/state';
import { EditorView, keymap, lineNumbers, type ViewUpdate } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { diffLines } from 'diff';
import { type ReactNode, useEffect, useEffectEvent, useLayoutEffect, useRef, useState } from 'react';
import type { Agent } from '../../core/api/inventory.ts';
import { beginsComment } from '../../core/crm-language/parse/continued-lines.ts';
import { splitStatements } from '../../planning/base/statements.ts';
import type { ChangeProblem } from '../../planning/change.ts';
import type { Plan } from '../../planning/plan.ts';
import { backend } from '../data/live.ts';
import { CLAUSES, KEYWORDS, listCandidates } from '../draft/forms/completion.ts';

const LANGUAGE = StreamLanguage.define({
  token(stream) {
    const isFirst = stream.sol();
    if (stream.match(isFirst ? /^\s*#.*/ : /^\\$/)) return 'comment';
    const [before, word] = [
      stream.string.slice(0, stream.pos),
      /^#\S*/.exec(stream.string.slice(stream.pos))?.[0],
    ];
    if (word !== undefined && beginsComment(word, before) && stream.match(/^.*/)) return 'comment';
    if (stream.match(/^=(?:"(?:[^"\\]|\\.)*"|\S*)/)) return 'string';
    if (stream.eatSpace() || !stream.eatWhile(/[^\s=]/)) return null;
    return (isFirst ? KEYWORDS : CLAUSES).includes(stream.current()) || stream.current().startsWith('<')
      ? 'keyword'
      : null;
  },
});

async function complete(context: CompletionContext): Promise<CompletionResult | null> {
  const {
    state: { doc },
    pos,
    explicit,
  } = context;
  if (!explicit && context.matchBefore(/[^\s\\]/) === null) return null;
  let line = doc.lineAt(pos);
  while (line.number > 1 && doc.line(line.number - 1).text.endsWith('\\')) line = doc.line(line.number - 1);
  const options = await listCandidates(doc.sliceString(line.from, pos), {
    ids: [...splitStatements(doc.toString()).keys()].map(id => id.replace(/^(?:node|acl_target) /, '')),
    listAgents: () => backend.request<readonly string[]>('GET agents').catch(() => []),
    readAgent: name =>
      backend.request<Agent>(`GET agents/${encodeURIComponent(name)}`).catch(() => undefined),
  });
  return { from: context.matchBefore(/[^\s=]*/)?.from ?? pos, options, validFor: /^[^\s=]*$/ };
}

const EXTENSIONS = [
  LANGUAGE,
  syntaxHighlighting(classHighlighter),
  lineNumbers(),
  history(),
  autocompletion({ override: [complete], icons: false }),
  keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
  EditorView.lineWrapping,
  EditorView.contentAttributes.of({ 'aria-label': 'Configuration', tabindex: '0' }),
];

/** Replaces only the changed lines, so that the cursor stays in its place. */
function showText(view: EditorView, text: string): void {
  const shown = view.state.doc.toString();
  if (shown === text) return;
  let position = 0;
  const changes = diffLines(shown, text).flatMap(({ value, added, removed }) => {
    const from = position;
    if (added) return { from, to: from, insert: value };
    position += value.length;
    return removed ? { from, to: position, insert: '' } : [];
  });
  view.dispatch({ changes, annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)] });
}

type Findings = Pick<Plan, 'problems' | 'warnings'>;

function showFindings(view: EditorView, findings: Findings | undefined): void {
  const { doc } = view.state;
  const mark = (severity: 'error' | 'warning', problems: readonly ChangeProblem[] = []) =>
    problems.flatMap(({ line, message }) =>
      line === undefined || line > doc.lines
        ? []
        : { from: doc.line(line).from, to: doc.line(line).to, severity, message },
    );
  const diagnostics = [...mark('error', findings?.problems), ...mark('warning', findings?.warnings)];
  view.dispatch(setDiagnostics(view.state, diagnostics));
}

interface EditorProps {
  readonly text: string;
  readonly findings?: Findings | undefined;
  /** Without it, the text is read-only. */
  readonly onChange?: (text: string) => void;
}

export function Editor({ text, findings, onChange }: EditorProps): ReactNode {
  const parent = useRef<HTMLDivElement>(null);
  const [view, setView] = useState<EditorView>();
  const handleUpdate = useEffectEvent(({ docChanged, transactions, state }: ViewUpdate) => {
    if (docChanged && !transactions.some(change => change.annotation(Transaction.remote)))
      onChange?.(state.doc.toString());
  });
  const createView = useEffectEvent(
    () =>
      new EditorView({
        doc: text,
        extensions: [
          EXTENSIONS,
          EditorState.readOnly.of(!onChange),
          EditorView.updateListener.of(handleUpdate),
        ],
      }),
  );
  useEffect(() => {
    const created = createView();
    parent.current?.append(created.dom);
    setView(created);
    return () => created.destroy();
  }, []);
  useLayoutEffect(() => view && showText(view, text), [view, text]);
  useEffect(() => view && showFindings(view, findings), [view, findings]);
  return <div ref={parent} className="editor" />;
}
