/**
 * Tests reading network files. The reader refuses a file with an invalid signature or unsafe contents. A file must not list a proxy twice,
 * and must not list more proxies than a grant allows.
 */
import { ed25519 } from '@noble/curves/ed25519.js';
import canonicalize from 'canonicalize';
import { describe, expect, test } from 'vitest';
import { toHex, utf8 } from '../../../../../../core/base/bytes.ts';
import { NETWORK_FILE_BYTES_MAX, readNetworkFile, signNetworkFile } from '../../../../../../core/platform/rules/network/network-file.ts';
import { paperNetwork as network, operatorKey, repeated, tradeNetwork } from '../../../../../kit/networks/network-file.ts';

const file = signNetworkFile(network, operatorKey);

/** Signs any contents with the operator's key. A test can then get past the signature check and reach the later checks. */
function signedAnyway(content: unknown): string {
  const signature = ed25519.sign(utf8(`vouchsafe:network-file:1\n${canonicalize(content)}`), operatorKey);
  return JSON.stringify({ network: content, signer: toHex(ed25519.getPublicKey(operatorKey)), signature: toHex(signature) });
}
const codeOf = (text: string): string => {
  try {
    readNetworkFile(text);
    return 'read';
  } catch (error) {
    return (error as { code: string }).code;
  }
};

describe('a network file', () => {
  test('is read with any white space and field order, and reports its signer', () => {
    const { network: content, signer, signature } = JSON.parse(file);
    const reordered = { signature, network: Object.fromEntries(Object.entries(content).reverse()), signer };
    for (const text of [file, JSON.stringify(reordered), JSON.stringify(reordered, null, 7)])
      expect(readNetworkFile(text)).toMatchObject({ network: { ...network, serial: 0 }, signer: toHex(ed25519.getPublicKey(operatorKey)) });
  });

  test('is refused if any value changed after signing', () => {
    const changes: [string, string][] = [
      ['A network', 'B network'],
      ['pkg.example', 'pkh.example'],
      ['31337', '31338'],
      ['range-1x32', 'range-1x64'],
      [repeated('04', 20), repeated('44', 20)],
      ['"development": true', '"development": false'],
    ];
    for (const [from, to] of changes) {
      expect(file).toContain(from);
      expect(codeOf(file.replace(from, to)), from).toBe('NETWORK_FILE_SIGNATURE_INVALID');
    }
  });

  test('is reported as too new if it has a newer version, regardless of its contents', () => {
    expect(codeOf(signedAnyway({ ...network, version: 3, more: 'fields' }))).toBe('NETWORK_FILE_NEWER_VERSION');
  });

  test('is malformed if it is unparsable or too large, or has a missing or extra part', () => {
    const { threshold: _, ...without } = network;
    for (const text of [
      '',
      'no JSON',
      '[]',
      JSON.stringify(network),
      ' '.repeat(NETWORK_FILE_BYTES_MAX + 1),
      signedAnyway(without),
      signedAnyway({ ...network, more: 1 }),
      signedAnyway({ ...network, threshold: 2 }),
      signedAnyway({ ...network, proxies: [{ ...network.proxies[0], index: 2 }] }),
    ])
      expect(codeOf(text), text.slice(0, 80)).toBe('NETWORK_FILE_MALFORMED');
  });

  test('is refused in a short message, however many of its values are wrong', () => {
    const withProxies = (count: number) => () => readNetworkFile(signedAnyway({ ...network, proxies: Array(count).fill({}) }));
    expect(withProxies(1000)).toThrow(/^The network file is signed, but not well-formed.{0,400}$/);
    expect(withProxies(300_000)).toThrow('far larger than a network file');
  });

  test('may use plain HTTP only for loopback addresses', () => {
    const at = (url: string) => codeOf(signedAnyway({ ...network, pkg: { ...network.pkg, url } }));
    for (const url of ['https://pkg.example', 'http://127.0.0.1:1', 'http://localhost:1', 'http://[::1]:1'])
      expect(at(url), url).toBe('read');
    for (const url of ['http://pkg.example', 'ftp://127.0.0.1', 'https://user:word@pkg.example', 'file:///etc/passwd', 'pkg.example'])
      expect(at(url), url).toBe('NETWORK_FILE_MALFORMED');
  });
});

describe('the proxies of a network', () => {
  const networkOf = (proxies: number, threshold: number) => ({
    ...network,
    proxies: Array.from({ length: proxies }, (_, position) => ({
      index: position + 1,
      url: 'http://127.0.0.1:2',
      signingKey: toHex(new Uint8Array(32).fill(position + 1)),
      messageKey: repeated('08', 32),
    })),
    threshold,
  });

  test('are written and read back correctly, up to the largest number of proxies that a grant allows', () => {
    const many = networkOf(32, 17);
    expect(readNetworkFile(signNetworkFile(many, operatorKey)).network).toMatchObject(many);
  });

  test('are refused if one is listed twice, or if there are more than a grant allows', () => {
    const twice = networkOf(3, 2);
    const [first] = twice.proxies;
    if (first === undefined) throw new Error('the network must have proxies');
    for (const wrong of [
      networkOf(33, 2),
      { ...twice, proxies: twice.proxies.map((proxy) => ({ ...proxy, signingKey: first.signingKey })) },
    ])
      expect(() => signNetworkFile(wrong, operatorKey)).toThrow();
  });
});

describe('a checkpoint and an agreement', () => {
  const genesisHash = repeated('09', 32);
  const rpcUrls = [1, 2, 3, 4].map((port) => `http://127.0.0.1:${port}`);
  const codeWith = (chain: object, fields: object) =>
    codeOf(signedAnyway({ ...tradeNetwork, chain: { ...network.chain, ...chain }, ...fields }));

  test("a checkpoint needs the network's own chain, and an agreement needs an external chain", () => {
    const checkpoint = { height: 7, hash: repeated('0a', 32) };
    expect(codeWith({ genesisHash }, { checkpoint })).toBe('read');
    expect(codeWith({}, { checkpoint })).toBe('NETWORK_FILE_MALFORMED');
    expect(codeWith({ genesisHash }, { checkpoint: { ...checkpoint, height: 0 } })).toBe('NETWORK_FILE_MALFORMED');
    expect(codeWith({ genesisHash, rpcUrls }, { agreement: 3 })).toBe('NETWORK_FILE_MALFORMED');
  });

  test('the number of nodes that must agree is 1, or a majority of distinct nodes', () => {
    expect([0, 1, 2, 3, 4, 5].filter((agreement) => codeWith({ rpcUrls }, { agreement }) === 'read')).toEqual([1, 3, 4]);
    expect(codeWith({ rpcUrls: [rpcUrls[0], `${rpcUrls[0]}/`] }, { agreement: 2 })).toBe('NETWORK_FILE_MALFORMED');
  });
});
