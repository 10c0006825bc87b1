/**
 * Finds a share (data that an owner gives to a chosen partner) by the name or id that the user has typed.
 * The operations of both the owner and the partner use this lookup, and the error helper next to it.
 */
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import type { ErrorCode } from '../../../base/error-codes/index.ts';
import { type Sentence, say } from '../../../base/sentence.ts';

export function shareError(code: ErrorCode, what: Sentence, remedy = say`Correct it and try again.`): AppError {
  return new AppError(code, { what, consequence: 'Nothing was changed.', remedy });
}

/**
 * Finds a share by its label, or by the beginning of its id. A running share takes precedence over ended ones.
 * @throws AppError `SHARE_UNKNOWN`
 */
export function findShare<Item>(
  all: readonly Item[],
  typed: string,
  describe: (item: Item) => { readonly shareId: Hex; readonly label: string; readonly isEnded: boolean },
): Item {
  const matching = all.filter((item) => {
    const { shareId, label } = describe(item);
    return label === typed || (typed.length > 2 && shareId.startsWith(typed.toLowerCase()));
  });
  const running = matching.filter((item) => !describe(item).isEnded);
  const [found, other] = running.length > 0 ? running : matching;
  if (found !== undefined && other === undefined) return found;
  const what =
    found === undefined
      ? say`You have no such share.`
      : say`More than one share has this name, or an id that begins with these characters.`;
  throw shareError('SHARE_UNKNOWN', what, say`Look up the id in the list, and try again.`);
}
