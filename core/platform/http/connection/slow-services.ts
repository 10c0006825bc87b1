/** Notifies the user when a service is slow to answer. Without these notices, the program would appear to hang. */
import type { Sentence } from '../../../base/sentence.ts';
import { isUnattended } from '../../system/waits.ts';

let listener: (notice: Sentence) => void = () => undefined;

/** Registers a listener that is called when a service is slow to answer. */
export function onSlowService(notify: (notice: Sentence) => void): void {
  listener = notify;
}

export function notifySlowService(notice: Sentence): void {
  if (!isUnattended()) listener(notice);
}
