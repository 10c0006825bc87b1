/**
 * Serves the HTTP routes for admissions (docs/spec/membership.md). An admission is the operator's approval in advance, and travels in an
 * invitation file. An applicant who proves that it holds an unused admission becomes a member at once.
 * Invariant: the admission is marked as used on disk before the applicant is approved, so no crash lets one admission approve two
 * applicants.
 */
import type { FastifyInstance } from 'fastify';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { DAY_MS } from '../../../base/durations.ts';
import { say } from '../../../base/sentence.ts';
import { bodyBytes, readJsonBody } from '../../../platform/http/server/http-service.ts';
import { entityRoles } from '../../../platform/rules/chain/chain-reader.ts';
import {
  type AdmissionOutcome,
  admissionCheckSchema,
  admissionUseRequestSchema,
  admissionWithdrawalSchema,
  type IssuedAdmission,
  type NewAdmission,
  needsHandOver,
  newAdmissionSchema,
} from '../../../platform/rules/membership/admission-messages.ts';
import { type AdmissionProof, admissionIdOf, isAdmissionProved } from '../../../platform/rules/membership/admission-proof.ts';
import { NEWCOMER_PSEUDONYMS_MAX } from '../../../platform/rules/membership/pseudonym-limit.ts';
import type { Applicant } from '../../../platform/rules/messages/pkg-messages.ts';
import type { AuthorityContext } from '../context.ts';
import { type AdmissionRecord, type AdmissionStore, admissionAsOf } from './admission-store.ts';
import { applicantOf } from './enrolments.ts';
import { withFirstLimit } from './pseudonym-limits.ts';
import { type Application, newApplication } from './state.ts';

const OPEN_MAX = 10_000;
/**
 * How many refused uses of one admission are stored and logged. Anybody who has the invitation file can cause any number of refusals with
 * new keys. Only the first ones are kept, so later ones cannot push them out.
 */
const REFUSED_MAX = 10;
/** The roles that an admission can grant. An applicant can also ask for the roles of services, but never gets them through an admission. */
const MEMBER_ROLES = entityRoles.owner | entityRoles.consumer;

export function addAdmissionRoutes(app: FastifyInstance, context: AuthorityContext, store: AdmissionStore): void {
  const { applications, operatorRoutes, authorities, followed, keys, clock, log } = context;

  operatorRoutes.post('/v3/admissions', newAdmissionSchema, async (order) => {
    if (order.startingCoins !== '0' && !(await paysCoins())) throw needsHandOver();
    return { version: 3, authority: keys.account.address, issued: await applications.exclusively(() => issue(order)) };
  });
  operatorRoutes.get('/v3/admissions', () => ({ version: 3, admissions: list() }));
  operatorRoutes.get('/v3/admission-coins', async () => ({ version: 3, paysCoins: await paysCoins() }));
  operatorRoutes.post('/v3/admission-withdrawals', admissionWithdrawalSchema, async ({ admissionId }) => {
    return { version: 3, ...(await applications.exclusively(() => withdraw(admissionId))) };
  });
  app.post('/v3/admission-checks', async (request) => {
    const { key } = readJsonBody(bodyBytes(request), admissionCheckSchema);
    const record = store.byId(admissionIdOf(key));
    return { version: 3, isUsed: record?.key === key && record.state === 'used' };
  });
  app.post('/v3/admission-uses', async (request) => {
    const applicantKey = await applicantOf(context, request);
    const { applicant, ...proof } = readJsonBody(bodyBytes(request), admissionUseRequestSchema);
    if (!isProved(proof, applicantKey)) return { version: 3, outcome: 'unknown' };
    return {
      version: 3,
      outcome: await applications.exclusively(() => redeemAdmission(admissionIdOf(proof.key), applicantKey, applicant)),
    };
  });

  /**
   * Returns whether this service (the authority) can pay a new member's starting coins.
   * They come from the network's treasury, which at first only the key of the network's creator can spend.
   * The authorities can do so after the creator has handed control to them, and the chain has then recorded a network file.
   */
  async function paysCoins(): Promise<boolean> {
    return authorities !== null && (await authorities.state()).networkFile !== null;
  }

  function viewOf(record: AdmissionRecord): IssuedAdmission {
    return admissionAsOf(record, clock.nowMs());
  }

  function list(): IssuedAdmission[] {
    return store.all().map((record) => viewOf(record));
  }

  async function issue({ days, ...order }: NewAdmission): Promise<IssuedAdmission> {
    const admissionId = admissionIdOf(order.key);
    // A repeated request must not reopen an admission.
    const known = store.byId(admissionId);
    if (known !== undefined) return viewOf(known);
    if (list().filter(({ state }) => state === 'open').length >= OPEN_MAX) throw tooManyOpen();
    const createdAtMs = clock.nowMs();
    const expiresAtMs = createdAtMs + days * DAY_MS;
    const record: AdmissionRecord = {
      ...order,
      version: 1,
      admissionId,
      state: 'open',
      createdAtMs,
      expiresAtMs,
      usedBy: null,
      refused: [],
    };
    await store.save(record);
    log({ event: 'admission-issued', data: { admissionId } });
    return viewOf(record);
  }

  async function withdraw(admissionId: Hex): Promise<IssuedAdmission> {
    const record = store.byId(admissionId);
    if (record === undefined) throw admissionUnknown(admissionId);
    if (record.usedBy !== null) throw alreadyUsed(record.usedBy.applicationId);
    const withdrawn: AdmissionRecord = { ...record, state: 'withdrawn' };
    await store.save(withdrawn);
    log({ event: 'admission-withdrawn', data: { admissionId } });
    return viewOf(withdrawn);
  }

  function isProved(proof: AdmissionProof, applicantKey: Hex): boolean {
    if (store.byId(admissionIdOf(proof.key))?.key !== proof.key) return false;
    return isAdmissionProved(proof, { network: followed.network, authority: keys.account.address, applicantKey });
  }

  async function redeemAdmission(admissionId: Hex, applicantKey: Hex, applicant: Applicant): Promise<AdmissionOutcome> {
    const record = store.byId(admissionId) as AdmissionRecord;
    const application = applications.byApplicant(applicantKey) ?? newApplication(applicantKey, applicant, clock.nowMs());
    const { applicationId, name } = application;
    const use = { applicationId, name, atMs: clock.nowMs() };
    const isRepeat = record.usedBy?.applicationId === applicationId;
    const state = isRepeat ? 'open' : viewOf(record).state;
    const refusal = application.state === 'refused' || application.state === 'revoked' ? 'decided' : state;
    if (refusal !== 'open') {
      const isKnown = isRepeat || record.refused.some((earlier) => earlier.applicationId === applicationId);
      if (isKnown || record.refused.length >= REFUSED_MAX) return refusal;
      await store.save({ ...record, refused: [...record.refused, use] });
      log({ event: 'admission-refused', data: { admissionId, applicationId, reason: refusal } });
      return refusal;
    }
    if (!isRepeat) await store.save({ ...record, state: 'used', usedBy: use });
    await applications.save(admitApplication(withFirstLimit(application, NEWCOMER_PSEUDONYMS_MAX), record));
    log({ event: 'admission-used', data: { admissionId, applicationId } });
    return 'admitted';
  }
}

/**
 * Returns the application as approved by this admission. Roles and starting coins that the operator has already granted take precedence.
 */
function admitApplication({ isKept: _, ...application }: Application, { startingCoins: wei }: AdmissionRecord): Application {
  const roles = application.state === 'approved' ? application.roles : application.roles & MEMBER_ROLES || MEMBER_ROLES;
  const approved: Application = { ...application, state: 'approved', roles };
  if (wei === '0' || application.startingCoins !== undefined) return approved;
  return { ...approved, startingCoins: { wei, stage: 'granted' } };
}

function tooManyOpen(): AppError {
  return new AppError('ADMISSIONS_FULL', {
    what: say`At most ${OPEN_MAX} invitations can be open (waiting to be accepted) at the same time.`,
    consequence: 'No invitation was made.',
    remedy: 'Withdraw the invitations that you do not need.',
  });
}

function admissionUnknown(admissionId: Hex): AppError {
  return new AppError('ADMISSION_UNKNOWN', {
    what: say`There is no invitation with the id ${admissionId}.`,
    consequence: 'Nothing was changed.',
    remedy: 'Look at the list of invitations, and choose one of them.',
  });
}

function alreadyUsed(applicationId: Hex): AppError {
  return new AppError('ADMISSION_USED', {
    what: say`This invitation has already been accepted, with the membership application ${applicationId}.`,
    consequence: 'Nothing was changed. Nobody else can join with this invitation.',
    remedy: 'To stop the member who accepted the invitation from trading, revoke that membership.',
  });
}
