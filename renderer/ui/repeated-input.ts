/**
 * Makes one gesture have one effect. A double click or a held Enter key must not pay twice, and must not confirm the dialog that it has
 * opened. Buttons, forms and dialogs follow these rules, so a screen needs no code for them.
 */
import { useEffect, useState } from 'react';

/** A little longer than a double click. The system does not report one if the pointer has moved between the clicks. */
const REST_MS = 600;

let clickCount = 0;

/** Call this once per window. */
export function watchRepeatedInput(): void {
  const countClick = (event: MouseEvent) => {
    clickCount = event.detail;
  };
  const dropHeldEnter = (event: KeyboardEvent) => {
    clickCount = 0;
    if (event.key !== 'Enter' || !event.repeat || event.target instanceof HTMLTextAreaElement) return;
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener('click', countClick, { capture: true });
  addEventListener('keydown', dropHeldEnter, { capture: true });
}

/** Returns true while the window handles the second click of a double click. The first may have hit another element. */
export function isSecondClick(): boolean {
  return clickCount > 1;
}

/** `accept` returns whether a press counts. A button that `rests` also ignores the presses that closely follow an accepted one. */
export function useSinglePress(rests: boolean): { readonly isResting: boolean; readonly accept: () => boolean } {
  const [isResting, setResting] = useState(false);
  useEffect(() => {
    if (!isResting) return;
    const endRest = () => setResting(false);
    const timer = setTimeout(endRest, REST_MS);
    // A corrected entry is a new intention, for example a pasted passphrase after a wrong one.
    addEventListener('input', endRest);
    return () => {
      clearTimeout(timer);
      removeEventListener('input', endRest);
    };
  }, [isResting]);
  const accept = () => {
    if (isResting || isSecondClick()) return false;
    setResting(rests);
    return true;
  };
  return { isResting, accept };
}
