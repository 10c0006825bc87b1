/** Checks the formats of docs/spec/formats-http.md. The tests build the expected bytes without the product's code or its libraries. */
import { createHash, createPrivateKey, sign } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { fromHex, type Hex, toHex, utf8 } from '../../../../../core/base/bytes.ts';
import { requestKeyFrom, signWithRequestKey } from '../../../../../core/crypto/request-key.ts';
import { keySigner, signRequest } from '../../../../../core/platform/http/request-signature.ts';
import { fragmentStatement, isFragmentSignedBy, uploadIdOf } from '../../../../../core/platform/rules/messages/proxy-messages.ts';

const seed = new Uint8Array(32).fill(1);
const key = requestKeyFrom(seed);
const keyId = toHex(key.publicKey);
/** PKCS #8 of an Ed25519 seed (RFC 8410). */
const privateKey = createPrivateKey({
  key: Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), seed]),
  format: 'der',
  type: 'pkcs8',
});
const random = { bytes: (length: number) => new Uint8Array(length).fill(0xab) };
const clock = { nowMs: () => 1_790_000_000_500 };

describe('service formats', () => {
  it('a request is signed over exactly the text that RFC 9421 calls the signature base', async () => {
    const body = utf8('{"version":1}');
    const headers = await signRequest(
      { method: 'PATCH', url: 'https://proxy.example/v1/uploads/x', headers: { 'upload-offset': '7' }, body },
      keySigner(key),
      clock,
      random,
    );
    const digest = `sha-256=:${createHash('sha256').update(body).digest('base64')}:`;
    const input = `("@method" "@authority" "@path" "content-digest" "upload-offset");created=1790000000;nonce="${'ab'.repeat(16)}";keyid="${keyId}";tag="vouchsafe"`;
    const base = [
      '"@method": PATCH',
      '"@authority": proxy.example',
      '"@path": /v1/uploads/x',
      `"content-digest": ${digest}`,
      '"upload-offset": 7',
      `"@signature-params": ${input}`,
    ].join('\n');
    expect(headers).toEqual({
      'upload-offset': '7',
      'content-digest': digest,
      'Signature-Input': `vouchsafe=${input}`,
      Signature: `vouchsafe=:${sign(null, Buffer.from(base), privateKey).toString('base64')}:`,
    });
  });

  const word = (byte: string): Hex => `0x${byte.repeat(32)}`;

  it('the signed bytes of a fragment are the tag, the grant hash, the header hash, and the fragment with its length', () => {
    const statement = fragmentStatement(word('11'), word('22'), fromHex('0xaabbcc'));
    const text = Buffer.from('vouchsafe:fragment:1').toString('hex');
    expect(toHex(statement)).toBe(`0x00000014${text}${'11'.repeat(32)}${'22'.repeat(32)}00000003aabbcc`);
    const fragment = {
      version: 1 as const,
      grantHash: word('11'),
      headerHash: word('22'),
      fragment: '0xaabbcc' as const,
      proxyKey: keyId,
      signature: toHex(signWithRequestKey(key, statement)),
    };
    expect(isFragmentSignedBy(keyId, fragment)).toBe(true);
    expect(isFragmentSignedBy(word('33'), fragment)).toBe(false);
    for (const change of [
      { grantHash: word('12') },
      { headerHash: word('23') },
      { fragment: '0xaabbcd' as const },
      { proxyKey: word('44') },
    ])
      expect(isFragmentSignedBy(keyId, { ...fragment, ...change })).toBe(false);
  });

  it("an upload id consists of the file's hash and the owner's address", () => {
    expect(uploadIdOf(`0x${'cd'.repeat(20)}`, word('ab'))).toBe(`${'ab'.repeat(32)}-${'cd'.repeat(20)}`);
  });
});
