/**
 * Lets a buyer close a request before its deadline.
 * Closing the request ends each of its open offers as unsold. Sales in progress continue.
 */

import { setTimeout as wait } from 'node:timers/promises';
import { isPast } from '../../../../sharing/terms.ts';
import type { RequestWork } from '../../../../sharing/trade/request-workflow.ts';
import type { TradingHome } from '../../home/ports.ts';
import { tradeTools } from '../../home/trade-tools.ts';
import { requestNamed } from '../../market/requests/published-requests.ts';

/** Closes the request. Does nothing if the request has already ended. @throws AppError `REQUIREMENT_UNKNOWN`, `CHAIN_*` */
export async function closeRequest(participant: TradingHome, { requestId, pseudonymIndex }: RequestWork): Promise<void> {
  const { request } = await requestNamed(participant, requestId);
  if (isPast(request.deadline, await participant.trade.timeSeconds())) return;
  const { outbox, keysOf } = tradeTools(participant, {}, request.market);
  await outbox.performAgain(`close-${requestId.slice(2)}`, keysOf(pseudonymIndex).account, {
    contract: 'tradeMarket',
    method: 'close',
    arguments: [requestId],
  });
  // The contract closes the request by setting its deadline to the current second.
  // Wait for that second to pass, so that the request is closed by the time this function returns.
  await wait(1000);
}
