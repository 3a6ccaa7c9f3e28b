import { type ReactNode, useState } from 'react';
import { showFailure } from '../data/live.ts';

const SHOWN_MS = 1500;

/** A command to type on any node. */
export function Command({ text }: { readonly text: string }): ReactNode {
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    await navigator.clipboard.writeText(text);
    setCopied(true);
    setTimeout(() => setCopied(false), SHOWN_MS);
  };
  const label = isCopied ? 'Copied' : 'Copy';

  return (
    <span className="command">
      <code>{text}</code>
      <button type="button" onClick={() => showFailure(copy())} aria-label={`${label} ${text}`}>
        {label}
      </button>
    </span>
  );
}
