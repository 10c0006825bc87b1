/** Tests admissions at an authority, with real HTTP and real signatures. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Hex, toHex } from '../../../../../../core/base/bytes.ts';
import { AdmissionStore } from '../../../../../../core/network/authority/pkg/admission-store.ts';
import { withFirstLimit } from '../../../../../../core/network/authority/pkg/pseudonym-limits.ts';
import type { Application } from '../../../../../../core/network/authority/pkg/state.ts';
import { AuthorityOperatorClient } from '../../../../../../core/platform/clients/authority.ts';
import type { PkgClient } from '../../../../../../core/platform/clients/pkg.ts';
import type { RequestSigner } from '../../../../../../core/platform/http/request-signature.ts';
import type { RunningService } from '../../../../../../core/platform/http/server/http-service.ts';
import { entityRolesAll } from '../../../../../../core/platform/rules/chain/chain-reader.ts';
import type { Admission } from '../../../../../../core/platform/rules/membership/admission.ts';
import { admissionKeyOf, proveAdmission } from '../../../../../../core/platform/rules/membership/admission-proof.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { pseudonymLimitAt } from '../../../../../../core/program/operator/pseudonym-limits.ts';
import { paperNetwork } from '../../../../../kit/networks/network-file.ts';
import { codeOf, createWorld, freshKeySigner, freshPseudonym, type World } from '../../../../../kit/services/services-scene.ts';

let world: World;
let service: RunningService;
let client: PkgClient;
let operator: AuthorityOperatorClient;

async function start(): Promise<void> {
  service = await world.startPkg();
  client = world.pkgClient(service.url, world.pkg.enrolmentAddress);
  operator = new AuthorityOperatorClient(service, world.operator);
}

beforeEach(async () => {
  world = await createWorld();
  await start();
});
afterEach(() => world.end());

const orderFor = (secret: Hex) => ({ key: admissionKeyOf({ secret }), invitee: 'Acme', startingCoins: '0', days: 1, networkCode: 'ABCD' });
const partiesOf = ({ keyId }: RequestSigner) => ({ network: { chain: paperNetwork.chain, pkg: world.pkg }, applicantKey: keyId });
const person = (name: string, roles = 3) => ({ name, contact: 'phone', roles });
const use = (admission: Admission, applicant: RequestSigner, details = person('Acme Ltd')) =>
  client.applyWithAdmission(applicant, details, proveAdmission(admission, partiesOf(applicant)));

async function admit() {
  const secret = toHex(systemRandom.bytes(32));
  const { authority, issued } = await operator.admit(orderFor(secret));
  return { secret, authority, expiresAtMs: issued.expiresAtMs, id: issued.admissionId };
}

test('admits one of many simultaneous applicants, also after a restart', async () => {
  const admission = await admit();
  const applicants = Array.from({ length: 13 }, freshKeySigner);
  const outcomes = await Promise.all(applicants.map((applicant, index) => use(admission, applicant, person(`Applicant ${index}`))));
  expect(outcomes.toSorted()).toEqual(['admitted', ...Array(12).fill('used')]);
  await service.stop();
  await start();
  const winner = outcomes.indexOf('admitted');
  expect([await use(admission, applicants[winner] as RequestSigner), await use(admission, freshKeySigner())]).toEqual(['admitted', 'used']);
  expect(await client.applications(world.operator)).toMatchObject([{ name: `Applicant ${winner}`, state: 'approved', roles: 3 }]);
  expect(await operator.admissions()).toMatchObject([{ usedBy: { name: `Applicant ${winner}` }, refused: { length: 10 } }]);
});

test('further refusals neither push out the first one nor fill the log', async () => {
  const admission = await admit();
  await use(admission, freshKeySigner(), person('Eve'));
  await use(admission, freshKeySigner(), person('The invited company'));
  for (let count = 0; count < 12; count++) expect(await use(admission, freshKeySigner(), person('Eve'))).toBe('used');
  expect((await operator.admissions())[0]?.refused[0]?.name).toBe('The invited company');
  expect(JSON.stringify(world.events).match(/admission-refused/g)).toHaveLength(10);
});

test('refuses a proof for another applicant, authority or network, and leaves the admission open', async () => {
  const admission = await admit();
  const applicant = freshKeySigner();
  const parties = partiesOf(applicant);
  for (const proof of [
    proveAdmission(admission, partiesOf(freshKeySigner())),
    proveAdmission({ ...admission, authority: `0x${'ab'.repeat(20)}` }, parties),
    proveAdmission(admission, { ...parties, network: { ...parties.network, chain: { chainId: 999 } } }),
    proveAdmission({ ...admission, secret: toHex(systemRandom.bytes(32)) }, parties),
  ])
    expect(await client.applyWithAdmission(applicant, person('Eve'), proof)).toBe('unknown');
  expect(await operator.admissions()).toMatchObject([{ state: 'open', refused: [] }]);
  expect(await client.applications(world.operator)).toEqual([]);
});

test('neither stores nor logs the secret, and logs no name', async () => {
  const admission = await admit();
  await use(admission, freshKeySigner());
  await use(admission, freshKeySigner());
  const log = JSON.stringify(world.events);
  expect(log).toMatch(/admission-issued.*admission-used.*admission-refused/);
  expect(log).not.toContain('Acme');
  expect(log + [...world.pkgDocuments.texts.values()].join()).not.toContain(admission.secret.slice(2));
});

test('an expired or withdrawn admission admits nobody, and registering it again does not reopen it', async () => {
  const [expired, withdrawn] = [await admit(), await admit()];
  await operator.withdrawAdmission(withdrawn.id);
  expect((await operator.admit(orderFor(withdrawn.secret))).issued.state).toBe('withdrawn');
  expect(await use(withdrawn, freshKeySigner())).toBe('withdrawn');
  world.clock.offsetMs = 86_400_000;
  expect(await use(expired, freshKeySigner())).toBe('expired');
});

test("grants no role of a service, and does not overrule the operator's refusal", async () => {
  const applicant = freshKeySigner();
  const { applicationId } = await client.apply(applicant, person('Greedy', entityRolesAll));
  const first = await admit();
  expect(await use(first, applicant)).toBe('admitted');
  expect(await client.application(applicant, applicationId)).toMatchObject({ state: 'approved', roles: 3 });
  await client.decide(world.operator, applicationId, { outcome: 'revoke', roles: 0, reason: '' });
  const second = await admit();
  expect([await use(first, applicant), await use(second, applicant)]).toEqual(['decided', 'decided']);
  expect(await use(second, freshKeySigner())).toBe('admitted');
});

test('finishes a use that a crash interrupted before the approval', async () => {
  const admission = await admit();
  const applicant = freshKeySigner();
  await use(admission, applicant);
  await service.stop();
  for (const name of await world.pkgDocuments.list('pkg-application-')) await world.pkgDocuments.remove({ name });
  await start();
  expect((await AdmissionStore.open(world.pkgDocuments)).byId(admission.id)?.state).toBe('used');
  expect([await use(admission, freshKeySigner()), await use(admission, applicant)]).toEqual(['used', 'admitted']);
  expect(await client.applications(world.operator)).toMatchObject([{ state: 'approved' }]);
});

test('only the operator makes, lists and withdraws admissions', async () => {
  const { id, secret } = await admit();
  const stranger = new AuthorityOperatorClient(service, freshKeySigner());
  const calls = [stranger.admit(orderFor(secret)), stranger.admissions(), stranger.withdrawAdmission(id), stranger.admitsWithCoins()];
  expect(await Promise.all(calls.map(codeOf))).toEqual(Array(4).fill('PKG_NOT_OPERATOR'));
  expect(await codeOf(operator.admit({ ...orderFor(secret), startingCoins: '1' }))).toBe('ADMISSION_NEEDS_HAND_OVER');
});

const freshPseudonyms = (length: number) => Array.from({ length }, (_, index) => ({ keys: freshPseudonym(index), roles: 3 }));

/** Admits a member by invitation, and enrols as many pseudonyms as it may have. */
async function memberAtLimit() {
  const applicant = freshKeySigner();
  const admission = await admit();
  await use(admission, applicant);
  const { applicationId } = await client.apply(applicant, person('Acme Ltd'));
  const held = freshPseudonyms(16);
  const enrol = (pseudonyms = freshPseudonyms(1)) => client.enrol(applicant, applicationId, pseudonyms);
  await enrol(held);
  return { applicant, admission, applicationId, held, enrol };
}

test('an invited member at its limit gets no new pseudonym, but renews its own, also one that this authority has missed', async () => {
  const { held, enrol } = await memberAtLimit();
  expect(await codeOf(enrol())).toBe('PKG_PSEUDONYMS_FULL');
  const missed = { keys: freshPseudonym(16), roles: 3 };
  world.enrolOnChain(missed.keys, 3);
  expect(await enrol([missed])).toHaveLength(1);
  expect(await enrol(held)).toHaveLength(16);
});

test('only the operator raises the limit, which outlasts a restart and a repeated use of the invitation', async () => {
  const { applicant, admission, applicationId, enrol } = await memberAtLimit();
  await expect(enrol()).rejects.toThrow(`raise the limit of pseudonyms for the member ${applicationId}`);
  expect(await codeOf(pseudonymLimitAt(new AuthorityOperatorClient(service, applicant), applicationId, 99))).toBe('PKG_NOT_OPERATOR');
  await pseudonymLimitAt(operator, applicationId, 17);
  await service.stop();
  await start();
  await use(admission, applicant);
  const attempts = await Promise.allSettled([enrol(), enrol()]);
  expect(attempts.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
});

test('a revoked pseudonym frees its place once its enrolment has expired', async () => {
  const { held, enrol } = await memberAtLimit();
  for (const { keys } of held.slice(0, 1)) world.enrolOnChain(keys, 3, { revoked: true });
  expect(await codeOf(enrol())).toBe('PKG_PSEUDONYMS_FULL');
  world.clock.offsetMs = 500 * 86_400_000;
  expect(await enrol()).toHaveLength(1);
  expect(await codeOf(enrol())).toBe('PKG_PSEUDONYMS_FULL');
});

test('a member who is approved by hand starts with 16 pseudonyms, and keeps a raised limit when it uses an invitation', async () => {
  const applicant = freshKeySigner();
  const { applicationId } = await client.apply(applicant, person('Acme Ltd'));
  await client.decide(world.operator, applicationId, { outcome: 'approve', roles: 3, reason: '' });
  expect(await codeOf(client.enrol(applicant, applicationId, freshPseudonyms(17)))).toBe('PKG_PSEUDONYMS_FULL');
  await pseudonymLimitAt(operator, applicationId, 1024);
  await use(await admit(), applicant);
  expect(await pseudonymLimitAt(operator, applicationId)).toMatchObject({ pseudonymsMax: 1024 });
});

test.each([
  { state: 'approved', enrolments: [] },
  { state: 'refused', enrolments: [{}] },
])('a member that an earlier release admitted without a limit gets none: $state', (stored) => {
  expect(withFirstLimit(stored as Application, 16)).not.toHaveProperty('pseudonymsMax');
});
