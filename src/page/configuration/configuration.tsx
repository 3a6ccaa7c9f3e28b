/** The whole configuration. A change of it is a draft. */

import type { DragEvent, ReactNode } from 'react';
import { getObjectKey } from '../../core/crm-language/objects.ts';
import { HIDDEN_VALUE } from '../../core/model/secrets.ts';
import { type Draft, draftStore } from '../data/draft.ts';
import { backend, showFailure, useLive } from '../data/live.ts';
import { usePlanner } from '../data/queries.ts';
import { select, useSelection } from '../data/selection.ts';
import { useDraft, usePlan } from '../draft/draft.tsx';
import { formatProblem } from '../draft/forecast.tsx';
import { AddResource } from '../draft/forms/add.tsx';
import { Settings } from '../draft/forms/settings.tsx';
import { AddServiceButton } from '../draft/service/button.tsx';
import { selectSubject } from '../overview/actions.tsx';
import {
  Button,
  Empty,
  FileButton,
  Link,
  type PageProps,
  Pending,
  Sheet,
  State,
  saveFile,
  Tabs,
  Title,
} from '../parts/controls.tsx';
import { Editor, Graph } from '../parts/lazy.tsx';
import { useAbility } from '../parts/permitted.tsx';
import { readChosenFile } from '../parts/read-file.ts';
import { formatRevision } from '../parts/revision.ts';
import { importText } from './import.tsx';
import { Relations } from './relations.tsx';
import { Tickets } from './tickets.tsx';

const VIEWS = { '': 'crm syntax', xml: 'XML', constraints: 'Constraints', tickets: 'Tickets' };

function importDroppedFile(event: DragEvent): void {
  const [file] = event.dataTransfer.files;
  if (file === undefined) return;
  event.preventDefault();
  event.stopPropagation();
  showFailure(readChosenFile(file).then(importText));
}

export function ConfigurationPage({ overview }: PageProps): ReactNode {
  const { view } = useSelection();
  const { answer: draft, error } = useDraft();
  const hasServer = useLive().login !== undefined;
  const mayChange = useAbility('configure');
  const format = view === 'xml' ? 'xml' : 'crm';
  const save = async () => {
    const text = await backend.query('text', format);
    const suffix = text.includes(HIDDEN_VALUE) ? '-without-passwords' : '';
    saveFile({ name: `${overview.cluster.name || 'cluster'}${suffix}.${format}`, text });
  };
  return (
    <div
      className="page"
      onDropCapture={mayChange ? importDroppedFile : undefined}
      onDragOverCapture={event => event.preventDefault()}
    >
      <Title
        text="Configuration"
        hint={`${mayChange ? 'every edit is a draft first' : 'your role cannot change it'}${hasServer ? '; passwords are hidden, also in an export' : ''}`}
      >
        {mayChange && <FileButton onOpen={importText}>Import…</FileButton>}
        <Button onClick={() => showFailure(save())}>Export</Button>
        <AddServiceButton onAdded={selectSubject} />
      </Title>
      <div className={mayChange ? 'columns narrow-side' : ''}>
        <Sheet
          title={`Configuration, ${formatRevision(draft?.version ?? '')}`}
          hint={view === '' && mayChange && <span className="wide">Ctrl+Space completes, Ctrl+F finds</span>}
          tools={<Tabs options={VIEWS} value={view} onChange={view => select({ view })} />}
        >
          {view === '' && (draft === undefined ? <Pending error={error} /> : <Text draft={draft} />)}
          {view === 'xml' && <Xml />}
          {view === 'constraints' && <Constraints />}
          {view === 'tickets' && <Tickets />}
        </Sheet>
        {mayChange && (
          <div>
            {hasServer && <AddResource />}
            <Relations />
            <Settings />
          </div>
        )}
      </div>
    </div>
  );
}

const Text = ({ draft }: { readonly draft: Draft }): ReactNode =>
  useAbility('configure') ? <EditedText draft={draft} /> : <Editor text={draft.text} />;

const MAX_FINDINGS = 5;

function EditedText({ draft }: { readonly draft: Draft }): ReactNode {
  const { plan } = usePlan(draft);
  const findings = [
    ...(plan?.problems ?? []).map(problem => ({ name: 'failed' as const, text: formatProblem(problem) })),
    ...(plan?.warnings ?? []).map(problem => ({ name: 'attention' as const, text: formatProblem(problem) })),
  ];
  return (
    <>
      <Editor text={draft.text} findings={plan} onChange={text => draftStore.set({ ...draft, text })} />
      {findings.length > 0 && (
        <ul className="lines" aria-label="Errors and warnings">
          {findings.slice(0, MAX_FINDINGS).map(({ name, text }) => (
            <li key={text}>
              <State name={name}>{text}</State>
            </li>
          ))}
          {findings.length > MAX_FINDINGS && <li>And {findings.length - MAX_FINDINGS} more.</li>}
        </ul>
      )}
      {draft.text !== draft.base && (
        <footer>
          The text includes the draft, which is not committed yet.
          <Link className="button main" to={{ page: 'draft' }}>
            Show the plan
          </Link>
        </footer>
      )}
    </>
  );
}

function Xml(): ReactNode {
  const { answer, error } = usePlanner('text', 'xml');
  return answer === undefined ? <Pending error={error} /> : <Editor text={answer} />;
}

function Constraints(): ReactNode {
  const { answer: objects, error } = usePlanner('objects', {});
  if (objects === undefined) return <Pending error={error} />;
  const edges = objects.flatMap(({ id, kind, references }) => {
    if (kind === 'location' || kind === 'rsc_ticket')
      return references.map(to => ({ from: id, to, text: '' }));
    if (kind !== 'order' && kind !== 'colocation') return [];
    return references.slice(1).map((to, i) => ({ from: references[i] ?? '', to, text: `${kind} ${id}` }));
  });
  const kinds = new Map(objects.map(object => [getObjectKey(object), object.agent || object.kind]));
  const nodes = [...new Set(edges.flatMap(({ from, to }) => [from, to]))].map(id => ({
    id,
    text: id,
    hint: kinds.get(id) ?? '',
  }));
  if (edges.length === 0)
    return <Empty>There are no constraints. Add location, colocation or order in the text.</Empty>;
  return (
    <>
      <Graph title="Constraints" nodes={nodes} edges={edges} />
      <footer>An arrow points to the resource that depends on the other.</footer>
    </>
  );
}
