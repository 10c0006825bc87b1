/** Tests the PKG against the real contracts on anvil. A person applies, enrols, records a dataset and gets the dataset's key. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { HDNodeWallet, Wallet } from 'ethers';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fromHex, type Hex, toHex } from '../../../core/base/bytes.ts';
import { formatIdentity } from '../../../core/crypto/identity.ts';
import { decodePublicParameters } from '../../../core/crypto/scheme-encodings.ts';
import { ShareKeeper } from '../../../core/network/authority/keeper/share-keeper.ts';
import { openAuthorityKeys } from '../../../core/network/authority/keys.ts';
import { startPkg } from '../../../core/network/authority/pkg/pkg.ts';
import { foundAlone } from '../../../core/network/authority/sole-founding.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { loadContractArtifact } from '../../../core/platform/chain/contracts/contract-artifacts.ts';
import { deployContracts } from '../../../core/platform/chain/contracts/contract-deployment.ts';
import { createAuthoritiesReader } from '../../../core/platform/chain/readers/ethers-authorities.ts';
import { createEthersChainReader } from '../../../core/platform/chain/readers/ethers-chain-reader.ts';
import { EthersTransactionSender } from '../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { PkgClient } from '../../../core/platform/clients/pkg.ts';
import { type ContractAddresses, type ContractCall, noContract } from '../../../core/platform/rules/chain/chain.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { dataRecordTypes, signTypedData } from '../../../core/platform/rules/chain/typed-data.ts';
import { systemClock } from '../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../core/platform/system/system-random.ts';
import { datasetIdOf } from '../../../core/proofs/identifiers.ts';
import { paperNetwork } from '../../kit/networks/network-file.ts';
import { foundryProgram } from '../../kit/runner/platform.ts';
import { identityKeyAt } from '../../kit/services/identity-key.ts';
import { pkgNetwork } from '../../kit/services/pkg-network.ts';
import { codeOf, freshKeySigner, freshPseudonym, MemoryDocuments, sharedEngine } from '../../kit/services/services-scene.ts';

const chainId = 31337n;
const mnemonic = 'test test test test test test test test test test test junk';

describe('the PKG on a real chain', () => {
  let anvil: ChildProcess;
  let provider: ChainProvider;
  let folder: string;

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'services-chain-'));
    const binary = foundryProgram('anvil');
    anvil = spawn(binary, ['--port', '0', '--mnemonic', mnemonic, '--chain-id', String(chainId)], { stdio: ['ignore', 'pipe', 'inherit'] });
    const { stdout } = anvil;
    if (stdout === null) throw new Error('the output of anvil must be piped');
    const lines = createInterface(stdout);
    const port = await new Promise<string>((resolve) => {
      lines.on('line', (line) => {
        const found = /Listening on 127\.0\.0\.1:(\d+)/.exec(line)?.[1];
        if (found !== undefined) resolve(found);
      });
    });
    provider = new ChainProvider([`http://127.0.0.1:${port}`], Number(chainId));
  });
  afterEach(async () => {
    provider.destroy();
    if (anvil.exitCode === null && anvil.signalCode === null) {
      const ended = once(anvil, 'exit');
      anvil.kill('SIGKILL');
      await ended;
    }
    rmSync(folder, { recursive: true, force: true });
  });

  it('enrols a member and issues the key of a recorded dataset, but not after a revocation or while the chain is down', async () => {
    const engine = await sharedEngine();
    const documents = new MemoryDocuments();
    const deployerKey = fromHex(HDNodeWallet.fromPhrase(mnemonic).privateKey);
    const keeper = new ShareKeeper(documents, engine, systemRandom);
    const { contract, parameters, parametersHash } = await foundAlone({ provider, deployerKey }, keeper);
    const enrolmentAddress = (await openAuthorityKeys(documents, systemRandom)).account.address;
    const deployed = await deployContracts({
      provider,
      deployerKey,
      enrolmentAccount: contract,
      parametersHash,
      development: true,
      verifyingKeys: {},
      proxies: [freshPseudonym(), freshPseudonym(), freshPseudonym()].map(({ account }) => account.address),
      threshold: 2,
    });
    const addresses = { ...deployed, sharingMarket: noContract };
    const send = transactions(provider, addresses, deployerKey);
    const chain = createEthersChainReader(provider, addresses, 0);
    const operator = freshKeySigner();
    const network = { chainId, ...addresses };
    const pkg = await startPkg({
      listen: { host: '127.0.0.1', port: 0 },
      ...pkgNetwork(folder, addresses, { pkg: { ...paperNetwork.pkg, enrolmentAddress: contract, parameters, parametersHash } }),
      authorities: createAuthoritiesReader(provider, contract, 0),
      documents,
      keeper,
      engine,
      chain,
      operatorKey: operator.keyId,
      clock: systemClock,
      random: systemRandom,
      log: () => undefined,
    });
    try {
      const client = new PkgClient({ url: pkg.url, network: { ...network, enrolmentAddress }, clock: systemClock, random: systemRandom });
      const applicant = freshKeySigner();
      const { applicationId } = await client.apply(applicant, { name: 'Ada', contact: 'ada@example.org', roles: entityRoles.owner });
      await client.decide(operator, applicationId, { outcome: 'approve', roles: entityRoles.owner, reason: '' });
      const keys = freshPseudonym();
      const [signed] = await client.enrol(applicant, applicationId, [{ keys, roles: entityRoles.owner }]);
      if (signed === undefined) throw new Error('the PKG must enrol the pseudonym');

      const pseudonym = keys.account.address;
      expect(await chain.entity(pseudonym)).toBeNull();
      await send({ contract: 'entityRegistry', method: 'enrol', arguments: [signed.enrolment, signed.signature] });
      expect(await chain.entity(pseudonym)).toEqual({
        pseudonym,
        requestKey: toHex(keys.requestKey.publicKey),
        messageKey: toHex(keys.messageKey.publicKey),
        roles: entityRoles.owner,
        expiry: BigInt(signed.enrolment.expiry),
        revoked: false,
      });

      const salt = toHex(systemRandom.bytes(32));
      const datasetId = datasetIdOf(pseudonym, salt);
      const identity = formatIdentity({ kind: 'dataset', chainId, contract: addresses.dataRecords, pseudonym, datasetId });
      const scheme = { engine, parameters: decodePublicParameters(engine, fromHex(parameters)) };
      const state = await createAuthoritiesReader(provider, contract, 0).state();
      expect(await codeOf(identityKeyAt(client, keys, identity, scheme, state))).toBe('PKG_IDENTITY_NOT_OWNED');
      const record = {
        datasetId,
        owner: pseudonym,
        datasetRoot: 7n,
        headerHash: toHex(systemRandom.bytes(32)),
        ciphertextHash: toHex(systemRandom.bytes(32)),
        ciphertextSize: 1000n,
        recordedAt: 1_790_000_000n,
      };
      const signature = signTypedData(keys.account, { chainId, verifyingContract: addresses.dataRecords }, dataRecordTypes, record);
      const { headerHash, ciphertextHash, recordedAt } = record;
      await send({
        contract: 'dataRecords',
        method: 'record',
        arguments: [salt, pseudonym, 7n, headerHash, ciphertextHash, 1000n, recordedAt, signature],
      });
      const { recordedAt: _, ...expected } = record;
      expect(await chain.dataRecord(datasetId)).toEqual(expected);
      expect((await identityKeyAt(client, keys, identity, scheme, state)).a1).toBeDefined();

      expect(await chain.dataRecord(toHex(systemRandom.bytes(32)))).toBeNull();

      await client.decide(operator, applicationId, { outcome: 'revoke', roles: 0, reason: 'fraud' });
      const [revocation] = await client.revocations(operator);
      await send({ contract: 'entityRegistry', method: 'revoke(address,bytes)', arguments: [pseudonym, revocation?.signature as Hex] });
      expect((await chain.entity(pseudonym))?.revoked).toBe(true);
      expect(await codeOf(identityKeyAt(client, keys, identity, scheme, state))).toBe('REQUEST_ENROLMENT_REVOKED');

      const ended = once(anvil, 'exit');
      anvil.kill('SIGKILL');
      await ended;
      expect(await codeOf(identityKeyAt(client, keys, identity, scheme, state))).toBe('CHAIN_UNREACHABLE');
    } finally {
      await pkg.stop();
    }
  });
});

/** Returns a function that sends a contract call from the account of `privateKey`, and waits until the call is final. */
function transactions(provider: ChainProvider, addresses: ContractAddresses, privateKey: Uint8Array) {
  const sender = new EthersTransactionSender(provider, addresses, 0);
  const account = new Wallet(toHex(privateKey)).address.toLowerCase() as Hex;
  return async (call: ContractCall) => {
    expect(loadContractArtifact(call.contract).abi.getFunction(call.method)).not.toBeNull();
    const signed = await sender.prepare(call, privateKey, await sender.nextNonce(account));
    expect(sender.carries(signed, call)).toBe(true);
    expect(sender.carries(signed, { ...call, value: (call.value ?? 0n) + 1n })).toBe(false);
    const fate = await sender.deliver(signed);
    expect(fate.kind).toBe('final');
  };
}
