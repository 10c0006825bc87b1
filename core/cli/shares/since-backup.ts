/** After a restore, the owner decides whether a shared feed also sends the readings from the time since the backup. */
import { confirms } from '../input/questions.ts';
import { formatMs, warn } from '../output/output.ts';

export interface SinceBackupOption {
  readonly sinceBackup?: boolean;
}

/** Runs `confirm` with the owner's decision, which is no unless the option or an answer says yes. */
export async function confirmWithDecision<View>(
  feeds: readonly { readonly backupAtMs: number | null }[],
  options: SinceBackupOption,
  confirm: (sinceBackup: boolean) => Promise<View>,
): Promise<View> {
  const times = feeds.flatMap(({ backupAtMs }) => backupAtMs ?? []);
  if (times.length === 0) return confirm(false);
  const since = formatMs(Math.min(...times));
  const question = `The restored backup does not show whether you paused sending after ${since}. Also send the readings since then? Press Enter for no.`;
  const sinceBackup = options.sinceBackup ?? (await confirms(question));
  const view = await confirm(sinceBackup);
  if (!sinceBackup) warn(`The unsent readings from ${since} to the end of the current period are never sent.`);
  return view;
}
