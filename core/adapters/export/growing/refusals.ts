/** The errors of a subscription's growing table. */
import { AppError } from '../../../base/app-error.ts';
import { say } from '../../../base/sentence.ts';
import { COLUMNS_MAX } from '../../../dataset/table/constants.ts';

export function holdsOtherData(path: string): AppError {
  return new AppError('FOLDER_HOLDS_OTHER_DATA', {
    what: say`${path} already holds something other than the deliveries of this feed.`,
    consequence: 'Nothing was written there. The deliveries are kept in Vouchsafe.',
    remedy: 'Choose an empty folder, or a CSV file that does not exist yet.',
  });
}

export function changedByOthers(path: string): AppError {
  return new AppError('FOLDER_CHANGED', {
    what: say`Another program has changed ${path}.`,
    consequence: 'Nothing was written there. The deliveries are kept in Vouchsafe.',
    remedy: 'Move it away or delete it. Vouchsafe then writes all deliveries again.',
  });
}

export function tooManyColumns(): AppError {
  return new AppError('EXPORT_NOT_POSSIBLE', {
    what: say`The deliveries of this feed have more than ${COLUMNS_MAX} different columns.`,
    consequence: 'The table does not grow any further. The deliveries are kept in Vouchsafe.',
    remedy: 'Export the remaining deliveries one by one, and tell the owner of the feed.',
  });
}
