/** The judge's policy (core/trade/judge/policy.ts). This file and judge-thread.ts list every rule that a feature adds to a verdict. */

import { deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import type { JudgePolicy } from '../../trade/judge/policy.ts';

export const judgePolicy: JudgePolicy = {
  claimsIn: deliveryIn,
  thread: new URL('./judge-thread.ts', import.meta.url),
};
