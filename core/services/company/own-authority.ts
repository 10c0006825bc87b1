/**
 * Connects an operator to the operator's own authority.
 * Through this connection, the operator decides on proposals and proposes contract calls.
 */

import { AuthorityOperatorClient } from '../../adapters/http/clients/authority.ts';
import { keySigner } from '../../adapters/http/request-signature.ts';
import { fromHex, type Hex } from '../../base/bytes.ts';
import { requestKeyFrom } from '../../crypto/request-key.ts';
import { ownDestination } from './authority-cards.ts';

/** Returns a client for the operator's own authority. `home` is the folder of the network or company. */
export async function ownAuthority(home: string, decisionKey: Hex): Promise<AuthorityOperatorClient> {
  return new AuthorityOperatorClient(await ownDestination(home), keySigner(requestKeyFrom(fromHex(decisionKey))));
}
