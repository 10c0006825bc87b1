/** The rules that storage nodes and judges publish under `GET /v2/rules`. A service without that route knows none of them. */
import { z } from 'zod';
import { DELIVERY_RULE } from '../listings/delivery.ts';
import { tradeMessagesVersion } from './messages.ts';

/** A storage node keeps previews. A judge compares a sale with a preview of version 1. */
export const PREVIEW_RULE = 'preview:1';
/** A storage node keeps listings. */
export const LISTING_RULE = 'listing:1';
/** A storage node keeps confirmed names. */
export const NAME_RULE = 'name:1';
/** A judge pays an unconfirmed sealed sale without fetching it. */
export const SEALED_RULE = 'sealed:1';

export const rulesSchema = z.object({ version: z.literal(tradeMessagesVersion), rules: z.array(z.string().max(100)).max(1000) });
type Rules = z.infer<typeof rulesSchema>;

export const nodeRules: Rules = { version: tradeMessagesVersion, rules: [PREVIEW_RULE, LISTING_RULE, NAME_RULE] };
export const judgeRules: Rules = { version: tradeMessagesVersion, rules: [PREVIEW_RULE, DELIVERY_RULE, SEALED_RULE] };
