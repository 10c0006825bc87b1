/** The content of a network file, for tests that only read the file. The file describes a network that is not running. */
import type { NetworkContent, QualityKeys } from '../../../core/platform/rules/network/network-file.ts';

export const repeated = (byte: string, length: number) => `0x${byte.repeat(length)}` as const;
/** The key that signs the file. */
export const operatorKey = new Uint8Array(32).fill(7);

export const paperNetwork: Extract<NetworkContent, { version: 1 }> = {
  format: 'vouchsafe-network',
  version: 1,
  name: 'A network',
  development: true,
  chain: { chainId: 31337, genesisHash: null, rpcUrls: ['http://127.0.0.1:8545'], confirmations: 0 },
  contracts: {
    entityRegistry: repeated('01', 20),
    dataRecords: repeated('02', 20),
    groth16Verifier: repeated('03', 20),
    sharingMarket: repeated('04', 20),
  },
  pkg: { url: 'https://pkg.example', enrolmentAddress: repeated('05', 20), parameters: '0x00', parametersHash: repeated('06', 32) },
  proxies: [{ index: 1, url: 'https://proxy.example', signingKey: repeated('07', 32), messageKey: repeated('08', 32) }],
  threshold: 1,
  templates: ['range-1x32'],
  circuits: {},
};

const proxies = paperNetwork.proxies.map((proxy) => ({ ...proxy, account: repeated('0b', 20) }));
const market = { version: 2 as const, address: repeated('0c', 20), verifier: repeated('03', 20), circuits: {}, threshold: 1, proxies };

/** The same network in version 2. */
export const tradeNetwork: Extract<NetworkContent, { version: 2 }> = {
  ...paperNetwork,
  version: 2,
  serial: 1,
  contracts: { ...paperNetwork.contracts, markets: [market] },
};

const file = { sha256: repeated('0d', 32), bytes: 1 };
export const paperCeremony = { powers: file, contributors: [], transcripts: {} };

/** Returns a development key for quality tests, whose record has an address that repeats `byte`. */
export function paperQualityKeys(byte: string): QualityKeys {
  const circuit = { witnessCalculator: file, provingKey: file, verifyingKey: {} };
  return { address: repeated(byte, 20), verifier: repeated('0e', 20), circuit };
}

/** Adds a market whose keys come from a ceremony. */
export function afterCeremony(content: typeof tradeNetwork): typeof tradeNetwork {
  const markets = [...content.contracts.markets, { ...market, address: repeated('0f', 20), ceremony: paperCeremony }];
  return { ...content, contracts: { ...content.contracts, markets } };
}
