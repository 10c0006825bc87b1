/** Mutants that cannot change behaviour, each with the reason. They do not count towards the score. */
import type { Target } from './targets.ts';

const alwaysTrue = 'The mutant replaces only a value that counts as false, and an object never does.';
const partOfIdentity =
  "The context's identity contains this field, and is compared too. A context that contradicts its identity is not decoded.";

export const equivalentMutants: Record<Target['name'], Record<string, string>> = {
  contracts: {
    'Bn254.sol: x >= BASE_FIELD → >': 'BASE_FIELD reduces to x = 0, and the curve has no point with x = 0.',
    'Groth16Verifier.sol: false → true': 'The addition cannot fail, because `register` has checked every point of the key.',
    'Groth16Verifier.sol: key.delta[0][1] == key.gamma[0][1] → true':
      'Finding two points of G2 that agree in only one half of x takes about 2^127 tries.',
    'Groth16Verifier.sol: signal == 0 → false': 'The shortcut only saves gas, because 0 times a point adds nothing.',
    'MisbehaviourRecords.sol: from >= length → >': 'If both are equal, their difference is 0 too.',
    'MisbehaviourRecords.sol: size > max → >=': 'If both are equal, the assignment changes nothing.',
    'TradeMarket.sol: locked != toOwner → true': 'The check only saves the gas for adding 0.',
    'TradeMarket.sol: toOwner != 0 → true': 'The check only saves the gas for adding 0.',
  },
  'core/crypto': {
    "context.ts: receiver.kind === 'receive' → true": 'The other kind of identity has no offer id, so a later comparison refuses it.',
    'file-stream.ts: position >= 4 → >': 'That byte of the counter is 0 for the first 2^48 chunks, and a file has at most 2^28.',
    'file-stream.ts: plaintext.length < this.#chunkBytes → <=': 'The condition before it has already accepted a full chunk.',
    'identity.ts: text.length > identityLengthMax → >=': 'No valid identity has 256 characters, so the text is refused in both cases.',
    "mcl-engine.ts: assert(failed === 0, 'every message must hash to a point of G2'); → removed":
      'The hash of RFC 9380 maps every message to a point.',
    'message-box.ts: version !== undefined → true': 'The next comparison is false for undefined.',
    'request-key.ts: nativeCurves().ed25519?.verify(publicKey, message, signature) → false':
      'The native code only saves time. The library then accepts the same signature.',
    'scheme-hashes.ts: scalar !== 0n → true': 'No message with the hash 0 can be found.',
    'scheme-hashes.ts: scalar !== undefined → true': 'The library always returns the one scalar that is requested.',
    'sealed-document.ts: length < passphraseLengthMin → <=': 'The function has already returned for the minimum length.',
  },
  'core/trade/rules': {
    'from-balance.ts: held < wei → <=': 'If both are equal, their difference is 0 too.',
    'header-check.ts: context.datasetId !== record.datasetId → false': partOfIdentity,
    'header-check.ts: context.owner !== record.owner → false': partOfIdentity,
    'offer-notes.ts: stated !== null → true': 'Without a statement there are no notes on other columns, so the next condition is false.',
    'purchase-workflow.ts: endedAs(work, outcome, received) → true': alwaysTrue,
    'purchase-workflow.ts: { keyDelivery } → true': alwaysTrue,
    'sale-record.ts: { listed } → true': alwaysTrue,
    'sale-record.ts: { preview } → true': alwaysTrue,
    'offer-description.ts: { exclusiveUntil: String(exclusiveUntil) } → true': alwaysTrue,
  },
};
