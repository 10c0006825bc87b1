/** Tests valid and invalid `vouchsafe:` links. */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, test } from 'vitest';
import { readLink } from '../../../../../electron/main/links/deep-links.ts';
import { argsWithoutLongLink, invitationAmong, linkAmong } from '../../../../../electron/main/links/link-scheme.ts';

const id = `0x${'ab'.repeat(32)}`;

describe('a link', () => {
  test("opens the owner's or the buyer's view of a request or offer, depending on the profile's roles", () => {
    expect(readLink(`vouchsafe://requirement/${id}`, ['owner'])).toEqual({ about: { kind: 'requirement', id, side: 'owner' } });
    expect(readLink(`vouchsafe://requirement/${id}`, ['consumer'])).toEqual({ about: { kind: 'requirement', id, side: 'consumer' } });
    expect(readLink('vouchsafe://offer/17', ['owner', 'consumer'])).toEqual({ about: { kind: 'offer', id: '17', side: 'owner' } });
    expect(readLink('vouchsafe://offer/17/', [])).toEqual({ about: { kind: 'offer', id: '17', side: 'consumer' } });
  });

  test("can be an invitation that contains only a network's signer and name", () => {
    const invitation = { signer: id, name: 'Harbour data' };
    expect(readLink(`vouchsafe://network?signer=${id}&name=Harbour%20data`, [])).toEqual({ invitation });
    expect(readLink(`vouchsafe://network?signer=${id}`, [])).toEqual({ invitation: { signer: id, name: null } });
  });

  test('can name a listing, with the secret of an unlisted one', () => {
    const listing = `vouchsafe://listing/${'ab'.repeat(32)}/${'cd'.repeat(32)}`;
    expect(readLink(`${listing}/`, ['consumer'])).toEqual({ listing });
  });

  test('shows a placeholder for each invisible character in the network name', () => {
    expect(readLink(`vouchsafe://network?signer=${id}&name=${encodeURIComponent('Harbour\u202e')}`, [])).toEqual({
      invitation: { signer: id, name: 'Harbour\ufffd' },
    });
  });

  test.each([
    ['another scheme', `https://requirement/${id}`],
    ['no URL syntax', 'vouchsafe'],
    ['an unknown target type', 'vouchsafe://wallet/1'],
    ['a listing with a short secret', `vouchsafe://listing/${'ab'.repeat(32)}/cd`],
    ['a missing id', 'vouchsafe://requirement/'],
    ['a malformed id', 'vouchsafe://requirement/0x12'],
    ['an id in capitals', `vouchsafe://requirement/${id.toUpperCase()}`],
    ['a non-ASCII digit', 'vouchsafe://offer/٣'],
    ['a look-alike letter', 'vouchsafe://оffer/1'],
    ['a right-to-left override', 'vouchsafe://offer/1\u202e'],
    ['an escaped zero byte', 'vouchsafe://offer/1%00'],
    ['a web host', 'vouchsafe://example.org/offer/1'],
    ['a user name with a password', 'vouchsafe://someone:secret@offer/1'],
    ['a script', 'vouchsafe:javascript:alert(1)'],
    ['a negative offer id', 'vouchsafe://offer/-1'],
    ['leading zeros in the offer id', 'vouchsafe://offer/007'],
    ['an extra path segment', `vouchsafe://requirement/${id}/pay`],
    ['path traversal', 'vouchsafe://offer/../../settings'],
    ['an unexpected query string', 'vouchsafe://offer/1?pay=now'],
    ['a fragment', 'vouchsafe://offer/1#/settings'],
    ['a user name', 'vouchsafe://someone@offer/1'],
    ['a port', 'vouchsafe://offer:80/1'],
    ['a network without a signer', 'vouchsafe://network?name=x'],
    ['an extra network parameter', `vouchsafe://network?signer=${id}&file=/etc/passwd`],
    ['a duplicate network parameter', `vouchsafe://network?signer=${id}&signer=${id}`],
    ['a network with an overlong name', `vouchsafe://network?signer=${id}&name=${'x'.repeat(81)}`],
    ['far too many characters', `vouchsafe://offer/${'1'.repeat(2000)}`],
  ])('is refused with a reason if it has %s', (_, link) => {
    expect(() => readLink(link, ['owner'])).toThrow(expect.objectContaining({ code: 'LINK_INVALID' }));
  });
});

test('an invitation is found among the arguments as a relative path, an absolute path or a URL', () => {
  const folder = resolve('mail');
  const path = resolve(folder, 'press 4.vouchsafe-share');
  for (const argument of ['press 4.vouchsafe-share', path, pathToFileURL(path).href])
    expect(invitationAmong(['vouchsafe', '--flag', argument], folder)).toBe(path);
  expect(invitationAmong(['vouchsafe', 'Acme.VOUCHSAFE-INVITATION'], folder)).toBe(resolve(folder, 'Acme.VOUCHSAFE-INVITATION'));
  expect(invitationAmong(['vouchsafe', '--log=a.vouchsafe-share', 'a.csv'], folder)).toBeUndefined();
});

test('a link that is too long to pass to a running app is truncated, and other arguments are kept', () => {
  const long = `vouchsafe://offer/${'1'.repeat(50_000)}`;
  expect(argsWithoutLongLink(['/usr/bin/vouchsafe', '--flag', long])).toEqual(['/usr/bin/vouchsafe', '--flag', 'vouchsafe:']);
  expect(argsWithoutLongLink(['/usr/bin/vouchsafe', `--flag=${'1'.repeat(2000)}`, 'vouchsafe://offer/1'])).toBeNull();
  expect(linkAmong(['vouchsafe:'])).toBe('vouchsafe:');
  expect(() => readLink('vouchsafe:', ['owner'])).toThrow(expect.objectContaining({ code: 'LINK_INVALID' }));
});

test('the link is found among the command-line arguments', () => {
  expect(linkAmong(['/usr/bin/vouchsafe', '--flag', 'vouchsafe://offer/1'])).toBe('vouchsafe://offer/1');
  expect(linkAmong(['/usr/bin/vouchsafe', '/home/someone/vouchsafe'])).toBeUndefined();
});
