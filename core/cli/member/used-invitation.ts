/** A member who moves to a new computer often opens its old invitation again. This file points it to restoring instead. */
import { AppError, isAppError } from '../../base/app-error.ts';
import type { Admission } from '../../platform/rules/membership/admission.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { canAsk, confirms } from '../input/questions.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { warn } from '../output/output.ts';

/** Warns if somebody has joined with this admission. At a terminal, the command then ends unless the user wants a new membership. */
export async function warnIfUsed(networkFile: string, admission: Admission, paths: { network: string; home: string }): Promise<void> {
  const { isAdmissionUsed } = await import('../../platform/network-file/admission-state.ts');
  const isUsed = await isAdmissionUsed(readNetworkFile(networkFile).network, admission).catch((error: unknown) => {
    if (!isAppError(error)) throw error;
    // One company's outage must not keep a newcomer from applying.
    warn('Vouchsafe could not check whether this invitation is unused. If you have joined before, restore your backup instead.');
    return false;
  });
  if (!isUsed) return;

  const what = 'This invitation has been used already.';
  const withPhrase = command(`join --restore --network ${shellWord(paths.network)} --network-code CODE`, paths.home);
  warn(
    `${what} If that was you on another computer, restore your membership instead of joining again.`,
    `  From a backup: ${command('backup restore FILE', paths.home)}`,
    `  From your 24 words: ${withPhrase}`,
  );
  if (!canAsk() || (await confirms('Apply as a new member, with new recovery words? Press Enter to stop.'))) return;
  throw new AppError('ADMISSION_REFUSED', {
    what,
    consequence: 'No home was made.',
    remedy: 'Restore your membership. If you have never joined, tell the sender, and ask for a new invitation.',
  });
}
