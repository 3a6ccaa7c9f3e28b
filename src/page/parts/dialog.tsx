import { type ReactNode, useState } from 'react';
import { Store } from '../data/store.ts';
import { Button, Field } from './controls.tsx';
import { ManualLink } from './manual-link.tsx';

/** The open dialog. */
export const dialogStore = new Store<ReactNode>(null);

type Values = Readonly<Partial<Record<string, string>>>;

export interface DialogProps {
  readonly title: string;
  /** Its section of the manual: see `ManualLink`. */
  readonly manual?: string | undefined;
  /** The text of the main button. */
  readonly action?: string;
  /** The user must type this name first. */
  readonly confirmation?: string;
  /** Gets the named fields. After a rejection, the dialog stays open with its message. */
  readonly onSubmit?: (values: Values) => unknown;
  /** A further step follows, so the main button does not close the dialog. */
  readonly staysOpen?: boolean;
  /** Disables the main button. */
  readonly isWaiting?: boolean;
  /** Returns to the step before. */
  readonly onBack?: () => void;
  readonly children?: ReactNode;
}

const show = (dialog: HTMLDialogElement | null): void => dialog?.showModal();

export function Dialog({
  title,
  manual,
  action,
  confirmation = '',
  onSubmit,
  staysOpen,
  isWaiting,
  onBack,
  children,
}: DialogProps): ReactNode {
  const [typed, setTyped] = useState('');
  const [state, setState] = useState<{ readonly isBusy?: true; readonly error?: string }>({});
  const submit = async (form: HTMLFormElement): Promise<void> => {
    setState({ isBusy: true });
    await onSubmit?.(Object.fromEntries(new FormData(form)) as Values);
    if (staysOpen) setState({});
    else form.closest('dialog')?.close();
  };
  const goBack = (): void => {
    setState({});
    onBack?.();
  };
  return (
    <dialog
      ref={show}
      aria-label={title}
      onClose={({ currentTarget }) => currentTarget.isConnected && dialogStore.set(null)}
    >
      <form
        onSubmit={event => {
          event.preventDefault();
          submit(event.currentTarget).catch((error: Error) => setState({ error: error.message }));
        }}
      >
        <h2>{title}</h2>
        {children}
        {confirmation !== '' && (
          <Field
            label={`Type “${confirmation}”`}
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
          />
        )}
        {state.error !== undefined && <p role="alert">{state.error}</p>}
        <div className="actions">
          {manual !== undefined && <ManualLink page={manual} />}
          <Button onClick={({ currentTarget }) => currentTarget.closest('dialog')?.close()}>
            {action === undefined ? 'Close' : 'Cancel'}
          </Button>
          {onBack !== undefined && <Button onClick={goBack}>Back</Button>}
          {action !== undefined && (
            <Button
              type="submit"
              kind={confirmation === '' ? 'main' : 'danger'}
              disabled={state.isBusy || isWaiting || typed !== confirmation}
            >
              {action}
            </Button>
          )}
        </div>
      </form>
    </dialog>
  );
}
