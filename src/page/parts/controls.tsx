/** The building blocks of all pages. */
import { type ComponentProps, type ReactNode, useId, useRef, useState } from 'react';
import type { Trial } from '../../core/api/inventory.ts';
import type { Overview } from '../../core/health/overview.ts';
import { showFailure } from '../data/live.ts';
import { formatAddress, type Selection, select } from '../data/selection.ts';
import { readChosenFile } from './read-file.ts';
import { StateSymbol, type SymbolName } from './symbols.tsx';

export interface PageProps {
  readonly overview: Overview;
}

interface Parent {
  readonly children?: ReactNode;
}

export const Button = ({
  kind,
  ...props
}: ComponentProps<'button'> & { readonly kind?: 'main' | 'plain' | 'danger' }): ReactNode => (
  <button type="button" className={`button ${kind ?? ''}`} {...props} />
);

export const Link = ({
  to,
  ...props
}: ComponentProps<'a'> & { readonly to: Partial<Selection> }): ReactNode => (
  <a
    href={formatAddress(to)}
    onClick={event => {
      if (event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      select(to);
    }}
    {...props}
  />
);

/** The heading of a page. The children are its actions. */
export const Title = ({
  text,
  hint,
  children,
}: Parent & { readonly text: string; readonly hint: string }): ReactNode => (
  <div className="title">
    <h2>{text}</h2>
    <p>{hint}</p>
    <div className="actions">{children}</div>
  </div>
);

interface SheetProps extends Parent {
  readonly title: string;
  /** Beside the title. */
  readonly tools?: ReactNode;
  /** A hint at the right end of the heading. */
  readonly hint?: ReactNode;
}

export const Sheet = ({ title, tools, hint, children }: SheetProps): ReactNode => (
  <section className="sheet" aria-label={title}>
    <header>
      <h3>{title}</h3>
      {tools}
      <span className="hint">{hint}</span>
    </header>
    {children}
  </section>
);

interface TabsProps {
  /** Titles by value. */
  readonly options: Readonly<Record<string, string>>;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

export const Tabs = ({ options, value, onChange }: TabsProps): ReactNode => (
  <span className="views">
    {Object.entries(options).map(([key, title]) => (
      <button key={key} type="button" aria-pressed={key === value} onClick={() => onChange(key)}>
        {title}
      </button>
    ))}
  </span>
);

export const Table = ({ columns, children }: Parent & { readonly columns: readonly string[] }): ReactNode => (
  <table>
    <thead>
      <tr>
        {columns.map(column =>
          column === '' ? (
            <td key="" />
          ) : (
            <th key={column} scope="col">
              {column}
            </th>
          ),
        )}
      </tr>
    </thead>
    <tbody>{children}</tbody>
  </table>
);

interface MenuButtonProps {
  readonly title: string;
  readonly summary: string;
  readonly onClick: () => void;
}

export const MenuButton = ({ title, summary, onClick }: MenuButtonProps): ReactNode => (
  <button type="button" onClick={onClick}>
    <strong>{title}</strong> <small>{summary}</small>
  </button>
);

export const Empty = ({ children }: Parent): ReactNode => <p className="empty">{children}</p>;

/** In place of data that is not there yet, or was refused. */
export const Pending = ({ error }: { readonly error?: string | undefined }): ReactNode => (
  <p className="empty" aria-busy={error === undefined}>
    {error ?? 'Loading …'}
  </p>
);

export const State = ({ name, children }: Parent & { readonly name: SymbolName }): ReactNode => (
  <span className={`state ${name}`}>
    <StateSymbol name={name} />
    <span>{children}</span>
  </span>
);

interface FieldProps extends ComponentProps<'input'> {
  readonly label: string;
  readonly hint?: string;
  readonly suggestions?: readonly string[];
}

export function Field({ label, hint, suggestions = [], ...props }: FieldProps): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      <input
        id={id}
        aria-describedby={`${id}-hint`}
        list={suggestions.length > 0 ? `${id}-list` : undefined}
        autoComplete="off"
        spellCheck={false}
        {...props}
      />
      <small id={`${id}-hint`}>{hint}</small>
      <datalist id={`${id}-list`}>
        {suggestions.map(value => (
          <option key={value} value={value} />
        ))}
      </datalist>
    </div>
  );
}

interface ChoiceProps extends ComponentProps<'select'> {
  readonly label: string;
  readonly options: readonly (readonly [value: string | number, title: string])[];
}

export const Choice = ({ label, options, ...props }: ChoiceProps): ReactNode => (
  <label className="field">
    <span>{label}</span>
    <select {...props}>
      {options.map(([value, title]) => (
        <option key={value} value={value}>
          {title}
        </option>
      ))}
    </select>
  </label>
);

/** Runs a test, and shows its result. */
export function TrialButton({ run, children }: Parent & { readonly run: () => Promise<Trial> }): ReactNode {
  const [trial, setTrial] = useState<Trial | 'running'>();
  const start = (): void => {
    setTrial('running');
    run().then(setTrial, ({ message }: Error) => setTrial({ ok: false, message }));
  };
  return (
    <span className="actions">
      <span role="status">
        {typeof trial === 'object' && <State name={trial.ok ? 'running' : 'failed'}>{trial.message}</State>}
      </span>
      <Button disabled={trial === 'running'} onClick={start}>
        {children}
      </Button>
    </span>
  );
}

export function FileButton({
  onOpen,
  children,
}: Parent & { readonly onOpen: (text: string) => void }): ReactNode {
  const input = useRef<HTMLInputElement>(null);
  const read = (field: HTMLInputElement): void => {
    for (const file of field.files ?? []) showFailure(readChosenFile(file).then(onOpen));
    field.value = '';
  };
  return (
    <>
      <Button onClick={() => input.current?.click()}>{children}</Button>
      <input ref={input} type="file" hidden onChange={({ target }) => read(target)} />
    </>
  );
}

export function saveFile({ name, text }: { readonly name: string; readonly text: string | Blob }): void {
  const href = URL.createObjectURL(new Blob([text]));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  URL.revokeObjectURL(href);
}
