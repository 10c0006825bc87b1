/** Follows what the user has said about an import's questions and losses. The form imports only when none is open. */
import { useState } from 'react';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { keyOf } from '../../../core/dataset/import/topics.ts';
import type { DoubtsView } from '../../../core/platform/operations/import-doubts.ts';
import { needsUser, type OpenQuestion } from './reading-choices.ts';

type Losses = Readonly<DoubtsView['losses']>;
export type FormDoubts = ReturnType<typeof useFormDoubts>;

export function countUnanswered(questions: readonly OpenQuestion[], preset: Preset | undefined): number {
  return questions.filter((question) => question.picked === undefined && needsUser(question, preset)).length;
}

export function useFormDoubts(questions: readonly OpenQuestion[], losses: Losses, preset: Preset | undefined) {
  const toTick = losses.filter((loss) => needsUser(loss, preset));
  // The user agrees to these losses, and is asked again for others.
  const [ticked, setTicked] = useState<string>();
  const isTicked = ticked === JSON.stringify(toTick);
  const settled = [...questions.filter(({ picked }) => picked !== undefined), ...(isTicked ? toTick : [])];
  return {
    losses,
    needsTick: toTick.length > 0,
    isTicked,
    tick: (agrees: boolean) => setTicked(agrees ? JSON.stringify(toTick) : undefined),
    accepted: [...(preset?.accepted ?? []), ...settled.map(({ topic }) => keyOf(topic))],
  };
}
