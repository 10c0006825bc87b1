/** Tests a network with five authorities: how a member gets keys and enrolments, and what a judge gets and signs. */
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { TypedDataEncoder } from 'ethers';
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import { fromHex, type Hex, toHex } from '../../../../../../core/base/bytes.ts';
import { checkIdentityKey } from '../../../../../../core/crypto/identity-encryption.ts';
import { openBox, sealBox } from '../../../../../../core/crypto/message-box.ts';
import type { AuthorityKeys } from '../../../../../../core/network/authority/keys.ts';
import { verdictCall } from '../../../../../../core/network/authority/verdicts.ts';
import { authorityConnection } from '../../../../../../core/platform/clients/authority.ts';
import { keySigner, pseudonymSigner } from '../../../../../../core/platform/http/request-signature.ts';
import { signatureResponseSchema } from '../../../../../../core/platform/rules/authorities/approvals.ts';
import { type AuthoritiesCall, orderedSignatures, signCall } from '../../../../../../core/platform/rules/authorities/calls.ts';
import { keyPartLabel } from '../../../../../../core/platform/rules/authorities/key-part-messages.ts';
import type { TradeOffer } from '../../../../../../core/platform/rules/market/market.ts';
import { contractDomain, enrolmentTypes, type SignedEnrolment } from '../../../../../../core/platform/rules/membership/enrolment.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { type Company, type PanelScene, startPanel } from '../../../../../kit/services/panel-scene.ts';
import { asService } from '../../../../../kit/services/protocol.ts';
import { askOnChain, DAY, type RecordedDataset, recordDataset, setOffer } from '../../../../../kit/services/sale-scene.ts';
import {
  codeOf,
  createWorld,
  freshKeySigner,
  freshPseudonym,
  MemoryDocuments,
  network,
  type World,
} from '../../../../../kit/services/services-scene.ts';

let world: World;
let scene: PanelScene;
let dataset: RecordedDataset;
let identity: string;
let a: Company, b: Company, c: Company, d: Company, e: Company;
const servers: Server[] = [];

beforeAll(async () => {
  world = await createWorld();
  scene = await startPanel(world);
  [a, b, c, d, e] = scene.companies;
  dataset = recordDataset(world, world.publicParameters);
  identity = dataset.context.ownerIdentity;
});
afterEach(() => {
  vi.useRealTimers();
  for (const server of servers.splice(0)) server.close().closeAllConnections();
});
afterAll(() => world.end());

const clientOf = ({ card }: Company) => world.pkgClient(card.url, card.account);
const partFrom = (company: Company, keys: AuthorityKeys, purpose: { offerId: string | null } = { offerId: null }, text = identity) =>
  clientOf(company).keyPart(pseudonymSigner(keys), { version: 3, identity: text, ...purpose });

/** Returns a network in which the `faulty` companies always send `reply`. If `reply` is null, these companies never respond. */
async function responding(faulty: readonly Company[], reply: object | null, status = 200, headers = {}) {
  const server = createServer(asService((_, response) => reply && response.writeHead(status, headers).end(JSON.stringify(reply))));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return scene.listing(scene.companies.map((company) => (faulty.includes(company) ? { ...company.card, url } : company.card)));
}

describe("a member's identity key", () => {
  async function expectKey({ client }: ReturnType<PanelScene['member']>): Promise<void> {
    const key = await client.identityKey(dataset.owner, identity);
    expect(checkIdentityKey(world.engine, world.publicParameters, identity, key)).toBe(true);
  }
  const opened = async (company: Company, { context, owner } = dataset) => {
    const { box } = await partFrom(company, owner, { offerId: null }, context.ownerIdentity);
    return (await openBox(owner.messageKey, keyPartLabel(context.ownerIdentity), fromHex(box))) as Uint8Array;
  };
  const withPoint = async (first: number, last: number) => (await opened(a)).fill(0, 1, 97).with(1, first).with(96, last);

  test.each<[string, () => Promise<Uint8Array>]>([
    ['is empty', async () => new Uint8Array()],
    ['has a changed bit', async () => (await opened(a)).map((byte, position) => (position === 1 ? byte ^ 0x20 : byte))],
    ['belongs to another authority', () => opened(c)],
    ['belongs to another identity', () => opened(a, recordDataset(world, world.publicParameters))],
    ['has a point at infinity', () => withPoint(0xc0, 0)],
    ['has a point outside the group', () => withPoint(0x80, 2)],
  ])('arrives although a key part %s, and a warning says who sent the invalid parts', async (_, part) => {
    const box = toHex(await sealBox(systemRandom, dataset.owner.messageKey.publicKey, keyPartLabel(identity), await part()));
    const member = scene.member({ network: await responding([a, b], { version: 3, changes: 1, box }) });
    await expectKey(member);
    expect(member.warnings).toEqual([expect.stringMatching(/^A sent a false/), expect.stringMatching(/^B sent a false/)]);
  });

  test.each<[string, object | null]>([
    ['never answer', null],
    ['use shares from a different list of authorities', { version: 3, changes: 2, box: '0x' }],
  ])('arrives although two authorities %s, with one warning about each', async (_, response) => {
    const member = scene.member({ network: await responding([b, e], response) });
    await expectKey(member);
    await expectKey(member);
    expect(member.warnings).toEqual([expect.stringMatching(/^B did not send/), expect.stringMatching(/^E did not send/)]);
  });

  const repeating = (value: unknown) => ({ template: '{0}'.repeat(200), values: [value] });
  test.each([
    ['an impossible date', { template: '{0}', values: [{ atMs: 1e300 }] }],
    ['a sentence that expands to gigabytes', repeating(repeating(repeating('x'.repeat(600))))],
  ])('arrives although one authority refuses with %s', async (_, what) => {
    const error = { code: 'PKG_NOT_APPROVED', what, consequence: '', remedy: '' };
    await expectKey(scene.member({ network: await responding([b], { error }, 403) }));
  });

  test('arrives although one authority answers with HTTP 101 (Switching Protocols)', async () => {
    await expectKey(scene.member({ network: await responding([b], {}, 101, { connection: 'upgrade', upgrade: 'other' }) }));
  });

  test('arrives although two liars answer before a slow, honest authority', async () => {
    const box = toHex(await sealBox(systemRandom, dataset.owner.messageKey.publicKey, keyPartLabel(identity), await opened(c)));
    const member = scene.member({ network: await responding([a, b], { version: 3, changes: 1, box }) });
    // The test delays the first request to an honest authority until the key has arrived.
    const delayed = Promise.withResolvers<null>();
    vi.spyOn(world.chain, 'dataRecord').mockReturnValueOnce(delayed.promise);
    await expectKey(member).finally(() => delayed.resolve(null));
    expect(member.warnings).toEqual([expect.stringMatching(/^A sent a false/), expect.stringMatching(/^B sent a false/)]);
  });

  test('does not arrive if three companies are down, and a temporary error lists those companies', async () => {
    const { client } = scene.member({ network: await responding([a, c, d], {}, 502) });
    const error = { code: 'SERVICE_UNREACHABLE', message: expect.stringContaining('from: A, C, D.') };
    await expect(client.identityKey(dataset.owner, identity)).rejects.toMatchObject(error);
  });

  test('is refused to a stranger, with the reason that the majority of authorities gives', async () => {
    const { client, warnings } = scene.member();
    expect(await codeOf(client.identityKey(askOnChain(world, scene.trade).buyer, identity))).toBe('PKG_IDENTITY_NOT_YOURS');
    expect(warnings).toEqual([]);
  });

  test('arrives even if the list of authorities changes during the request', async () => {
    const states = [{ ...scene.state, changes: 0 }];
    await expectKey(scene.member({ readerAt: () => ({ state: async () => states.pop() ?? scene.state, isMade: async () => false }) }));
  });

  test('arrives at a program that was started before the authorities changed or the PKG was split', async () => {
    const unsplit = { ...scene.network, authorities: undefined, pkg: { ...world.pkg, url: a.card.url } };
    for (const known of [scene.listing([a.card]), unsplit])
      await expectKey(scene.member({ network: known, newerNetwork: async () => scene.network }));
  });

  test("is issued only if its identity contains the address of the contract that stores the dataset's record", async () => {
    const { owner, record, context } = recordDataset(world, world.publicParameters);
    const earlier = context.ownerIdentity.replace(network.dataRecords, scene.earlier.dataRecords);
    const outcomes = () => Promise.all([context.ownerIdentity, earlier].map((text) => codeOf(partFrom(a, owner, { offerId: null }, text))));
    expect(await outcomes()).toEqual(['no error', 'PKG_IDENTITY_NOT_OWNED']);
    world.chain.records.set(record.datasetId, { ...record, holder: scene.earlier.dataRecords });
    expect(await outcomes()).toEqual(['PKG_IDENTITY_NOT_OWNED', 'no error']);
  });
});

describe('an authority', () => {
  test('gives another authority no key part, even for a sale that nobody confirms', async () => {
    const offerId = String(setOffer(scene.trade, dataset, askOnChain(world, scene.trade), 'sold', scene.trade.now + DAY));
    expect(await codeOf(partFrom(a, b.keys, { offerId }))).toBe('REQUEST_KEY_UNKNOWN');
  });

  test('signs a verdict only if it equals the verdict that the authority itself has stored', async () => {
    const offerId = setOffer(scene.trade, dataset, askOnChain(world, scene.trade), 'sold', scene.trade.now + DAY);
    const offer = scene.trade.offers.get(offerId) as TradeOffer;
    const request = { method: 'POST', path: '/v3/signatures', signer: keySigner(b.keys.requestKey) };
    const ask = (call: AuthoritiesCall) =>
      authorityConnection(a.card).requestJson({ ...request, value: { version: 3, call, signatures: [] } }, signatureResponseSchema);
    const paid = verdictCall(offer, false);
    expect((await ask(paid)).signature).toBeNull();
    a.documents.texts.set(`verdict-${offerId.toString(16)}`, '{"ok":true}');
    expect((await ask(paid)).signature).toBe(signCall(a.keys.account, { chainId: network.chainId, contract: scene.contract }, paid));
    for (const change of [verdictCall(offer, true), { value: '1' }, { until: paid.until + 1 }, { target: b.card.account }])
      expect(await codeOf(ask({ ...paid, ...change }))).toBe('CALL_REFUSED');
  });
});

describe('an enrolment', () => {
  const person = { name: 'Ada', contact: 'ada@example.org', roles: 3 };
  const approve = (id: Hex, companies: readonly Company[], roles = 3) =>
    Promise.all(companies.map((company) => clientOf(company).decide(world.operator, id, { outcome: 'approve', roles, reason: '' })));

  function expectMajority(signed: readonly SignedEnrolment[]): SignedEnrolment['enrolment'] {
    const { enrolment, signature } = signed[0] as SignedEnrolment;
    const digest = TypedDataEncoder.hash(contractDomain(network.chainId, network.entityRegistry), enrolmentTypes, enrolment) as Hex;
    const signatures = (signature.slice(2).match(/.{1,130}/g) ?? []).map((digits): Hex => `0x${digits}`);
    expect(signatures).toHaveLength(3);
    expect(orderedSignatures(digest, signatures, scene.state.accounts)).toEqual(signatures);
    return enrolment;
  }

  test('needs three approvals, and has only the roles that all three granted', async () => {
    const { client } = scene.member();
    const { applicationId } = await client.apply(person);
    await approve(applicationId, [b, d]);
    const error = { code: 'PKG_NOT_APPROVED', message: expect.stringContaining('from: A, C, E.') };
    await expect(client.enrol(applicationId, [freshPseudonym()])).rejects.toMatchObject(error);
    await approve(applicationId, [e], 1);
    expect(expectMajority(await client.enrol(applicationId, [freshPseudonym()])).roles).toBe(1);
  });

  test('reaches the authorities that were offline at the time, and those that approved the application later', async () => {
    const home = { applicant: freshKeySigner(), documents: new MemoryDocuments() };
    const keys = freshPseudonym();
    const { client } = scene.member(home);
    const { applicationId } = await client.apply(person);
    await approve(applicationId, [a, b, c, d]);
    const withoutD = scene.member({ ...home, network: await responding([d], {}, 502) }).client;
    await withoutD.enrol(applicationId, [keys]);
    const knowingAfterReport = async (member: typeof client, minute: number) => {
      await member.report(applicationId, 1, () => keys, minute * 60_000);
      const knows = ({ documents }: Company) => [...documents.texts.values()].some((text) => text.includes(keys.account.address));
      return scene.companies
        .filter(knows)
        .map(({ card }) => card.name)
        .join('');
    };
    expect(await knowingAfterReport(scene.member({ ...home, network: await responding([d], null) }).client, 60)).toBe('ABC');
    expect(await knowingAfterReport(client, 61)).toBe('ABC');
    expect(await knowingAfterReport(client, 70)).toBe('ABCD');
    await approve(applicationId, [e]);
    expect(await knowingAfterReport(client, 80)).toBe('ABCDE');
  });

  test('an enrolment with the network file from before the split is refused, and the new file leads to the new authorities', async () => {
    const applicant = freshKeySigner();
    const { applicationId } = await clientOf(a).apply(applicant, person);
    await approve(applicationId, [a]);
    const contracts = { ...scene.network.contracts, entityRegistry: scene.earlier.entityRegistry };
    const unsplit = { ...scene.network, contracts, authorities: undefined, pkg: { ...world.pkg, url: a.card.url } };
    expect(await codeOf(scene.member({ applicant, network: unsplit }).client.enrol(applicationId, [freshPseudonym()]))).toBe(
      'PKG_UPDATE_NEEDED',
    );
    const { companies } = await scene.member({ applicant }).client.admission(applicationId);
    expect(companies.map(({ state }) => state)).toEqual(['approved', 'pending', 'pending', 'pending', 'pending']);
    expect(await clientOf(e).applicant(applicant)).toEqual(person);
    expect(await codeOf(clientOf(e).applicant(freshKeySigner()))).toBe('PKG_APPLICATION_UNKNOWN');
  });

  test('gets one expiry date even if the authorities sign in different quarters, and the applicant cannot choose the date', async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: new Date('2101-03-31T23:59Z') });
    const applicant = freshKeySigner();
    const keys = freshPseudonym();
    const { client } = scene.member({ applicant });
    const { applicationId } = await client.apply(person);
    await approve(applicationId, [a, b, c]);
    const signedByA = (expiry?: number) => clientOf(a).enrol(applicant, applicationId, [{ keys, roles: 3 }], { expiry });
    await signedByA();
    vi.setSystemTime('2101-04-01T00:01Z');
    const endOf = (day: string) => Date.parse(`${day}T23:59:59Z`) / 1000;
    expect(expectMajority(await client.enrol(applicationId, [keys])).expiry).toBe(endOf('2102-06-30'));
    for (const day of ['2102-09-30', '2102-06-29', '2101-06-30'])
      expect((await signedByA(endOf(day)))[0]?.enrolment.expiry).toBe(endOf('2102-06-30'));
  });
});
