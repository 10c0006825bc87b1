/** The judge's policy (core/trade/judge/judge.ts). This file and judge-thread.ts list every rule that a feature adds to a verdict. */

import { deliveryIn } from '../../platform/rules/market/delivery-claim.ts';
import type { JudgePolicy } from '../../trade/judge/judge.ts';

export const judgePolicy: JudgePolicy = {
  claimsIn: deliveryIn,
  thread: new URL('./judge-thread.ts', import.meta.url),
};
