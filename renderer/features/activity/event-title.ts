/**
 * Gives the entries on the Activity screen their translated titles. Each entry stands for events of the smart contracts.
 * If an event has no UI text, its Solidity name is shown instead.
 */
import { hasText, useLanguage, useTexts } from '../../app/texts.ts';
import { localInteger } from '../../model/figures.ts';
import english from '../../texts/en/activity.json' with { type: 'json' };
import type { ActivityEntry } from './activity-entries.ts';

export function useEventTitle(): (entry: Omit<ActivityEntry, 'key'>) => string {
  const t = useTexts('activity');
  const language = useLanguage();
  return ({ newest, events }) => {
    const keyTradeKey = `event.${newest.step}.key`;
    if (newest.isKeyTrade && hasText('activity', keyTradeKey)) return t(keyTradeKey);
    const freeKey = `event.${newest.step}.free`;
    if (newest.isFree && hasText('activity', freeKey)) return t(freeKey);
    const key = `event.${newest.step}${newest.order ? `.${newest.order}` : ''}`;
    const count = events.filter(({ step }) => step === newest.step).length;
    return hasText('activity', key) ? t(key, { count, segments: localInteger(count, language) }) : newest.event;
  };
}

const steps = Object.keys(english).flatMap((key) => /^event\.([^_]+)/.exec(key)?.[1] ?? []);

/** Returns the titles of all steps and the names of the roles, so that the member's program can search for them. */
export function useLabels(): Record<string, string> {
  const t = useTexts('activity');
  const people = useTexts('people');
  const titles = steps.map((step) => [step, t(`event.${step}`, { count: 1 })]);
  return { ...Object.fromEntries(titles), owner: people('role.owner'), consumer: people('role.consumer') };
}
