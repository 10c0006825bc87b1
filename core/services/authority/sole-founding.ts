/** Generates the secret of a new network that has one authority. Only the authority's share is stored. */
import { Wallet, ZeroHash } from 'ethers';
import { loadContractArtifact } from '../../adapters/chain/contract-artifacts.ts';
import { deployAuthorities } from '../../adapters/chain/contract-deployment.ts';
import { sendAndWait } from '../../adapters/chain/ethers-transaction-sender.ts';
import { systemRandom } from '../../adapters/system/system-random.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { encodePublishedShares } from '../../crypto/authority-encodings.ts';
import { setUp } from '../../crypto/identity-encryption.ts';
import { wholeShareOf } from '../../crypto/key-parts.ts';
import { createMclEngine } from '../../crypto/mcl-engine.ts';
import { randomScalar } from '../../crypto/scalar.ts';
import { encodePublicParameters } from '../../crypto/scheme-encodings.ts';
import { publicParametersHash } from '../../crypto/scheme-hashes.ts';
import { makeDeal, sealingKeyOf } from '../../crypto/sealed-shares.ts';
import { signCall } from '../../sharing/authorities/calls.ts';
import type { Documents } from '../../sharing/documents.ts';
import { openAuthorityKeys } from './keys.ts';
import { Shares } from './shares.ts';

/** The contract `Authorities` after its first change, and the network's public parameters. */
export interface FoundedSecret {
  readonly contract: Hex;
  readonly parameters: Hex;
  readonly parametersHash: Hex;
}

/**
 * Deploys `Authorities`, stores the authority's share, and records the share's public data on the chain.
 * If this function runs again after an interruption, it uses a new contract and a new secret.
 */
export async function foundAlone(deployer: Parameters<typeof deployAuthorities>[0], documents: Documents): Promise<FoundedSecret> {
  const { provider, deployerKey } = deployer;
  const engine = await createMclEngine();
  const { account } = await openAuthorityKeys(documents, systemRandom);
  const contract = await deployAuthorities(deployer, [account.address]);
  const { masterSecret, publicParameters } = setUp(engine, systemRandom);
  const { twins, share } = wholeShareOf(engine, masterSecret);
  const deal = makeDeal(engine, share, [sealingKeyOf(engine, randomScalar(systemRandom))], systemRandom);
  const published = toHex(encodePublishedShares(engine, { twins, deal }));
  await new Shares(documents, engine).add(1, published, share);

  const { abi } = loadContractArtifact('authorities');
  const change = abi.encodeFunctionData('change', [1, [account.address], published, ZeroHash, ZeroHash]) as Hex;
  // The call needs no deadline, because the contract accepts only one change with this number.
  const call = { target: contract, value: '0', data: change, until: Number.MAX_SAFE_INTEGER };
  const signature = signCall(account, { chainId: (await provider.getNetwork()).chainId, contract }, call);
  const data = abi.encodeFunctionData('make', [call, [signature]]);
  await sendAndWait(provider, new Wallet(toHex(deployerKey), provider), { to: contract, data }, 0);
  return {
    contract,
    parameters: toHex(encodePublicParameters(engine, publicParameters)),
    parametersHash: toHex(publicParametersHash(engine, publicParameters)),
  };
}
