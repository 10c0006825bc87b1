/** Goes back and forward through the visited screens, with the keyboard, the mouse's side buttons or the menu Go. */
import { useEffect, useEffectEvent, useRef } from 'react';
import { isDialogOpen } from '../ui/index.ts';
import { useApp } from './state.tsx';
import { useTrader } from './trader.ts';

type Direction = -1 | 1;
const buttons: Readonly<Record<number, Direction>> = { 3: -1, 4: 1 };
const arrows: Readonly<Record<string, Direction>> = { ArrowLeft: -1, ArrowRight: 1 };
const brackets: Readonly<Record<string, Direction>> = { '[': -1, ']': 1 };

/** Keeps Chromium from following the side buttons itself, which it would also do behind the lock screen. */
export function disableSideButtons(): void {
  addEventListener('mouseup', (event) => event.button in buttons && event.preventDefault(), { capture: true });
}

/** Handles the keys and buttons, and returns the function that they call. It reaches only the screens of the present visit. */
export function useBackAndForward(): (direction: Direction) => void {
  const isMac = useApp().platform === 'darwin';
  const visited = useVisitedEntries();
  const go = (direction: Direction) => {
    const current = navigation.currentEntry;
    // Leaving the screen would discard what the user has entered in its dialog.
    if (current === null || isDialogOpen()) return;
    const entries = navigation.entries();
    let index = current.index + direction;
    // A click on a link to the open screen repeats its entry.
    while (entries[index]?.url === current.url) index += direction;
    if (visited.has(entries[index]?.key)) history.go(index - current.index);
  };
  const onInput = useEffectEvent((event: KeyboardEvent | MouseEvent) => {
    const direction = event instanceof MouseEvent ? buttons[event.button] : directionOfKey(event, isMac);
    if (direction === undefined) return;
    event.preventDefault();
    // Tabs, tables and charts would take the arrow for their own.
    event.stopPropagation();
    go(direction);
  });
  useEffect(() => {
    const listening = new AbortController();
    for (const type of ['keydown', 'mouseup'] as const) addEventListener(type, onInput, { capture: true, signal: listening.signal });
    return () => listening.abort();
  }, []);
  return go;
}

function directionOfKey({ key, altKey, ctrlKey, metaKey, shiftKey, target }: KeyboardEvent, isMac: boolean): Direction | undefined {
  if (ctrlKey || shiftKey || (isMac ? !metaKey : metaKey || !altKey)) return undefined;
  if (!isMac) return arrows[key];
  // In a text field, Command and an arrow move to the start or the end of the line.
  const isTyping = target instanceof Element && target.matches(':read-write');
  return brackets[key] ?? (isTyping ? undefined : arrows[key]);
}

/** Returns the keys of the history's entries since the user last unlocked the app or switched the profile. */
function useVisitedEntries(): ReadonlySet<string | undefined> {
  const profileId = useTrader()?.id;
  const previousId = useRef(profileId);
  const visited = useRef(new Set<string | undefined>()).current;
  useEffect(() => {
    const add = () => navigation.currentEntry && visited.add(navigation.currentEntry.key);
    // After a switch between two members, the address still names the previous member's screen until Home opens.
    const hasSwitched = previousId.current !== undefined && profileId !== undefined && previousId.current !== profileId;
    previousId.current = profileId;
    visited.clear();
    if (!hasSwitched || location.hash === '#/') add();
    navigation.addEventListener('currententrychange', add);
    return () => navigation.removeEventListener('currententrychange', add);
  }, [profileId, visited]);
  return visited;
}
