/** The first step: the kinds of service. */
import type { ReactNode } from 'react';
import { APPLICATION } from '../../../core/crm-language/recipes/application.ts';
import { TERMINAL_RECIPES } from '../../../core/crm-language/recipes/terminal-recipes.ts';
import { Command } from '../../parts/command.tsx';
import { MenuButton } from '../../parts/controls.tsx';
import { ManualLink } from '../../parts/manual-link.tsx';
import { listKinds } from './form.ts';

export function Kinds({ onChoose }: { readonly onChoose: (name: string) => void }): ReactNode {
  const listButtons = ({ areParts }: { readonly areParts: boolean }): ReactNode =>
    listKinds()
      .filter(([, { isPart = false }]) => isPart === areParts)
      .map(([name, { title, summary }]) => (
        <MenuButton key={name} title={title} summary={summary} onClick={() => onChoose(name)} />
      ));
  return (
    <>
      <div className="menu kinds">{listButtons({ areParts: false })}</div>
      <p className="hint">
        The kinds nginx and HAProxy run on one host at a time. To run either on all hosts, with a check of a
        URL, choose “{APPLICATION.title}”, and answer “{APPLICATION.alternative?.question}” with yes.
      </p>
      {Object.values(TERMINAL_RECIPES).map(({ title, summary, page, command }) => (
        <div key={title} className="terminal-kind">
          <p>
            <strong>{title}</strong> <small>{summary}</small>
          </p>
          <p className="hint">
            Its set-up also changes the hosts, so type this as root on a node. <ManualLink page={page} />
          </p>
          <Command text={command} />
        </div>
      ))}
      <details>
        <summary>Parts for a service: disks, watches, mail</summary>
        <div className="menu kinds">{listButtons({ areParts: true })}</div>
      </details>
    </>
  );
}
