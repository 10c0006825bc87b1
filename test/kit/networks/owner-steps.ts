/** The owner's step that tests call directly, put together as the program does it. */

import { advanceSale } from '../../../core/demo/owner-steps.ts';
import type { TradingHome } from '../../../core/platform/member/home/ports.ts';
import { takeBack as takeBackAndResume } from '../../../core/trade/owner/offers.ts';

export const takeBack = (openHome: TradingHome, offerId: string) =>
  takeBackAndResume(openHome, offerId, () => advanceSale(openHome, offerId));
