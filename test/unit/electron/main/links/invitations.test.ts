/** Tests what the main process does with an invitation's file before the vault or the delegate gets it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { pseudonymKeys, storedSeed } from '../../../../../core/crypto/key-derivation.ts';
import { fleetInvitationText, makerCode, signInvitation } from '../../../../../core/features/fleets/rules/invitation.ts';
import { type InvitedShare, invitationText } from '../../../../../core/features/listings/rules/invitation.ts';
import { linkOf } from '../../../../../core/features/listings/rules/link.ts';
import { signNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { Invitations } from '../../../../../electron/main/links/invitations.ts';
import { type PendingLink, PendingLinks } from '../../../../../electron/main/links/pending-links.ts';
import type { SystemKeychain } from '../../../../../electron/main/lock/sealing-key.ts';
import { presses } from '../../../../kit/feeds/templates.ts';
import { operatorKey, repeated, tradeNetwork } from '../../../../kit/networks/network-file.ts';

const network = signNetworkFile(tradeNetwork, operatorKey);
const maker = pseudonymKeys(storedSeed(new Uint8Array(64).fill(1)), 0).account;
const machine = { name: 'Presses', machine: 'SN-3' };
const share: InvitedShare = {
  shareId: repeated('01', 8),
  key: repeated('02', 32),
  listingId: repeated('03', 32),
  secret: repeated('04', 32),
  owner: repeated('05', 20),
  kind: 'feed',
  title: 'Press 3',
  price: '0',
  periodSeconds: 3600,
  terms: null,
  fromMs: null,
  untilMs: null,
  sealed: true,
};

/** Every service answers every call with `response`. */
function setUp(response: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'invitations-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const keychain = { available: false } as SystemKeychain;
  const links = new PendingLinks(folder, { keychain: async () => keychain, changed: () => undefined, log: () => undefined });
  const calls: unknown[][] = [];
  const call = async (...args: unknown[]) => {
    calls.push(args);
    return response;
  };
  const ports = {
    links,
    installation: { state: { profiles: [] } },
    services: { call },
    profiles: { startVault: async () => 'vault' },
    delegates: { of: async () => 'delegate' },
  };
  return { folder, links, calls, invitations: new Invitations(ports as unknown as ConstructorParameters<typeof Invitations>[0]) };
}

test("a fleet's invitation shows the window no secret, and gives out its network only after the maker's code has matched", async () => {
  const { folder, links, invitations } = setUp();
  const key = repeated('06', 32);
  const admission = { secret: repeated('07', 32), authority: repeated('08', 20), expiresAtMs: 1 };
  const signed = signInvitation(maker, { key, template: presses, terms: null, machinesMax: 2 }, { invitee: 'Acme', network });
  writeFileSync(join(folder, 'Acme'), fleetInvitationText({ ...signed, admission }));
  await invitations.open(join(folder, 'Acme'));
  const [link] = (await links.all()) as [PendingLink];
  const code = makerCode(maker.address);

  await expect(invitations.compareCode(link.id, '1234')).rejects.toMatchObject({ code: 'INVITATION_CODE_DIFFERS' });
  await expect(invitations.networkFile(link.id)).rejects.toMatchObject({ code: 'INVITATION_CODE_NEEDED' });
  await invitations.compareCode(link.id, code);
  expect(await invitations.networkFile(link.id)).toBe(network);
  const view = await invitations.fleetViewOf((await links.all())[0] as PendingLink);
  expect(view).toMatchObject({ invitee: 'Acme', hasAdmission: true, isCompared: true });
  for (const secret of [key, admission.secret, code]) expect(JSON.stringify(view)).not.toContain(secret);
});

test("a share's feed joins a fleet, and its invitation is accepted without agreeing to a price", async () => {
  const { calls, invitations } = setUp({ subscriptionId: null });
  const invitation = invitationText(share, network);
  expect(await invitations.checkMachine('profile', invitation, machine)).toMatchObject({ share: { sealed: true } });
  calls.length = 0;
  expect(await invitations.addMachine('profile', invitation, machine)).toEqual({ shareId: share.shareId });
  const request = { ...machine, listing: linkOf(share) };
  expect(calls).toEqual([
    ['delegate', 'fleet.check', request],
    ['vault', 'invitation.accept', { invitation, viaDelegate: true }],
    ['delegate', 'fleet.add', request],
  ]);
});

test("the vault signs a fleet's invitation for a gateway", async () => {
  const { calls, invitations } = setUp({ invitation: 'signed' });
  const request = { supply: 'Presses', delegate: repeated('09', 20) };
  expect(await invitations.signedForGateway('profile', request)).toBe('signed');
  expect(calls).toEqual([['vault', 'supply.handOver', request]]);
});
