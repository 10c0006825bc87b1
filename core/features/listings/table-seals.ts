/** Lets the platform's tables seal a payload, open it, and check who has signed it (docs/spec/shares.md#sealed-shares). */
import type { Seals } from '../../platform/rules/market/sealed-payload.ts';
import { nodeAead } from '../../platform/system/node-aead.ts';
import { checkOrigin } from './rules/seals/origin.ts';
import { openPayload, sealPayload } from './rules/seals/payload.ts';
import { isSealedFor } from './rules/seals/purpose.ts';

export const tableSeals: Seals = {
  seal: (sealing, payload) => sealPayload(nodeAead, sealing, payload),
  open: (innerKey, sealed) => openPayload(nodeAead, innerKey, sealed),
  checkOrigin(origin, { owner, sealedFor }, data) {
    const seal = checkOrigin(origin, owner, data);
    return seal !== null && (sealedFor === null || isSealedFor(seal, sealedFor)) ? seal : null;
  },
};
