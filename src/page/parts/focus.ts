/** Keeps the keyboard's focus in its place. A browser puts it at the top of the page when its control is removed or disabled. */

import { useEffect } from 'react';

/** Focuses an element that is no control, such as a section. The key Tab continues at its first control. */
function focusContainer(element: HTMLElement): void {
  if (element.tabIndex < 0) element.tabIndex = -1;
  element.focus({ preventScroll: true });
}

function listWithParents(element: HTMLElement | null): readonly HTMLElement[] {
  return element === null || element === document.body
    ? []
    : [element, ...listWithParents(element.parentElement)];
}

/** The last focused element outside a dialog and in one, each with the parents that it had then. */
const trails = { page: [] as readonly HTMLElement[], dialog: [] as readonly HTMLElement[] };

function recordFocus({ target }: FocusEvent): void {
  if (!(target instanceof HTMLElement)) return;
  trails[target.closest('dialog') === null ? 'page' : 'dialog'] = listWithParents(target);
}

const canHaveFocus = (element: HTMLElement): boolean =>
  element.checkVisibility() && !element.matches(':disabled');

/** The nearest remaining parent gets the focus. After the end of a dialog, the control that has opened it does. */
function restoreFocus(): void {
  const { activeElement, body } = document;
  if (activeElement instanceof HTMLElement && activeElement !== body && canHaveFocus(activeElement)) return;

  const dialog = document.querySelector<HTMLElement>('dialog[open]');
  const place = dialog
    ? (trails.dialog.find(element => dialog.contains(element) && canHaveFocus(element)) ?? dialog)
    : trails.page.find(canHaveFocus);
  if (place !== undefined) focusContainer(place);
}

/** A click on plain text takes the focus away, too. That is intended, and a selected text must stay selected. */
function clearTrail({ target }: PointerEvent): void {
  // A click on the control that has the focus causes no event that would record it again.
  const keepsFocus = target instanceof Element && target.closest('button, a') === document.activeElement;
  if (!keepsFocus && document.querySelector('dialog[open]') === null) trails.page = [];
}

export function useFocusKeeper(): void {
  useEffect(() => {
    const observer = new MutationObserver(restoreFocus);
    observer.observe(document.body, {
      subtree: true,
      childList: true,
      attributeFilter: ['disabled', 'open'],
    });
    const controller = new AbortController();
    const { signal } = controller;
    addEventListener('focusin', recordFocus, { signal });
    addEventListener('pointerdown', clearTrail, { signal });

    return () => {
      observer.disconnect();
      controller.abort();
    };
  }, []);
}
