/**
 * Defines the identity of a *delegate*: a separate home that trades for a member on an unattended computer.
 * Instead of the member's recovery phrase, it holds this `Delegation`, which gives it the keys of only one pseudonym.
 * A stolen computer therefore does not reveal the member's other keys (docs/spec/delegates.md).
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';

export const weiText = z.string().regex(/^\d{1,78}$/);

export const delegationSchema = z.strictObject({
  /** Secret. The delegate's keys derive from it, and none of its member's keys do. */
  seed: hexOfLength(64),
  number: z.int().min(0),
  name: z.string().max(80),
  /** The delegate keeps `workingBalance` for its trades, and sends any further earnings to this address. */
  payout: hexOfLength(20),
  workingBalance: weiText,
});
export type Delegation = z.infer<typeof delegationSchema>;

export function delegateCannot(): AppError {
  return new AppError('DELEGATE_CANNOT', {
    what: "This home is a delegate: it acts for a member, for example on a gateway. It has only one of that member's accounts (pseudonyms), and neither a recovery phrase nor a membership of its own.",
    consequence: 'Nothing was changed.',
    remedy: 'Do this step in the home of the member who created this delegate.',
  });
}
