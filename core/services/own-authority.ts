/** Connects an operator to its company's authority, to decide proposals and to propose calls. */

import { AuthorityOperatorClient } from '../adapters/http/authority-client.ts';
import { keySigner } from '../adapters/http/request-signature.ts';
import { fromHex, type Hex } from '../base/bytes.ts';
import { requestKeyFrom } from '../crypto/request-key.ts';
import { ownDestination } from './authority/cards.ts';

/** Returns the client of the authority that belongs to the folder of a network or company. */
export async function ownAuthority(home: string, decisionKey: Hex): Promise<AuthorityOperatorClient> {
  return new AuthorityOperatorClient(await ownDestination(home), keySigner(requestKeyFrom(fromHex(decisionKey))));
}
