/** The title of a history entry. If an event has no UI text, its Solidity name is shown instead. */
import { hasText, useLanguage, useTexts } from '../../app/texts.ts';
import { localInteger } from '../../model/figures.ts';
import type { ActivityEntry } from './activity-entries.ts';
import { stepName } from './coin-movements.ts';

export function useEventTitle(): (entry: ActivityEntry) => string {
  const t = useTexts('activity');
  const language = useLanguage();
  return ({ newest, events }) => {
    const key = `event.${stepName(newest)}`;
    return hasText('activity', key) ? t(key, { count: events.length, segments: localInteger(events.length, language) }) : newest.event;
  };
}
