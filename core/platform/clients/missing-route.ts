/** Handles "not found" from services of older releases, which lack some routes, such as those for limits, copies and names. */
import { type AppError, isAppError } from '../../base/app-error.ts';

export function nullIfAbsent(error: unknown): null {
  if (isAppError(error, 'NOT_FOUND')) return null;
  throw error;
}

export const explainIfAbsent =
  (explain: () => AppError) =>
  (error: unknown): never => {
    throw isAppError(error, 'NOT_FOUND') ? explain() : error;
  };
