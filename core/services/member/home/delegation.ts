/** What a delegate's home holds in the place of a recovery phrase (docs/spec/delegates.md). */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import { hexOfLength } from '../../../sharing/enrolment.ts';

export const weiText = z.string().regex(/^\d{1,78}$/);

export const delegationSchema = z.strictObject({
  /** Secret. The delegate's keys derive from it, and none of its member's keys do. */
  seed: hexOfLength(64),
  number: z.int().min(0),
  name: z.string().max(80),
  /** The address that receives the earnings above the working balance. */
  payout: hexOfLength(20),
  workingBalance: weiText,
});
export type Delegation = z.infer<typeof delegationSchema>;

export function delegateCannot(): AppError {
  return new AppError('DELEGATE_CANNOT', {
    what: 'This home is a delegate. It has one pseudonym, and neither a recovery phrase nor a membership of its own.',
    consequence: 'Nothing was changed.',
    remedy: 'Do this step in the home of the member who created this delegate.',
  });
}
