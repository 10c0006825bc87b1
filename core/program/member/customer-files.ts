/**
 * Writes one invitation file for each customer of a machine maker into a folder.
 * The file invites the customer to send its machines' readings to the maker's fleet, a table of many similar machines.
 * If the maker runs the network, the file can include an admission, which approves the customer's membership in advance.
 * The command line and the app both use this code. It is safe to repeat, because a file that still works stays unchanged.
 */
import { mkdir, readdir } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import { fallBackTo, isAppError } from '../../base/app-error.ts';
import { utf8 } from '../../base/bytes.ts';
import { type Sentence, say } from '../../base/sentence.ts';
import type { CustomerView } from '../../features/fleets/operations/invited-fleets.ts';
import { type CoverLetter, coverLetterText } from '../../features/fleets/rules/cover-letter.ts';
import { type FleetInvitation, fleetInvitationIn, invitationIdOf, makerCode, nameKey } from '../../features/fleets/rules/invitation.ts';
import { invitationFileName } from '../../features/fleets/rules/joining-file.ts';
import type { AdmissionOrder } from '../../network/operations/admissions.ts';
import type { OperatorOperation, OperatorRequest, OperatorResponse } from '../../network/operations/operator.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { Admission } from '../../platform/rules/membership/admission.ts';
import { admissionIdOf, admissionKeyOf } from '../../platform/rules/membership/admission-proof.ts';
import { urlsOf } from '../../platform/rules/network/network-addresses.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { writeFileAtomically, writing } from '../../platform/system/atomic-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import type { Invitee } from '../operator/invitee-list.ts';

export type Operate = <Name extends OperatorOperation>(name: Name, request: OperatorRequest<Name>) => Promise<OperatorResponse<Name>>;

/** Issues and withdraws admissions at the maker's own node, the server on which it runs the network's services. */
export interface NodeAdmissions {
  admit(order: AdmissionOrder): Promise<Admission>;
  /** Whether this admission is still valid for use (`open`) or has been used, so that its file needs no new admission. */
  isGood(admissionId: string): boolean;
  withdrawIfOpen(admissionId: string | null): Promise<void>;
}

export async function nodeAdmissions(operate: Operate): Promise<NodeAdmissions> {
  const states = new Map((await operate('ownNetwork.admissions', {})).map(({ admissionId, state }) => [admissionId, state]));
  return {
    admit: async (order) => (await operate('ownNetwork.admit', order)).admission,
    isGood: (admissionId) => ['open', 'used'].includes(states.get(admissionId) ?? ''),
    async withdrawIfOpen(admissionId) {
      if (admissionId !== null && states.get(admissionId) === 'open') await operate('ownNetwork.withdrawAdmission', { admissionId });
    },
  };
}

interface InviteContext {
  readonly call: Call;
  readonly node: NodeAdmissions | null;
  /** Whether new files get an admission from `node`. */
  readonly admits: boolean;
  /** The settings that are the same for every customer. */
  readonly request: Omit<RequestOf<'customer.invite'>, 'customer'>;
  readonly networkText: string;
  readonly folder: string;
  readonly from: string | undefined;
  readonly days?: number | undefined;
  /** If set, each invitation gets a cover letter beside it. */
  readonly letter?: { readonly downloadUrl: string; translate(sentence: Sentence): string } | undefined;
}

/** A customer with the path of its invitation file. The path is null if the invitation was withdrawn. */
type CustomerWithFile = CustomerView & { readonly path: string | null; readonly isNew: boolean };
type FleetFacts = Pick<CoverLetter, 'template' | 'recordsPeriods'>;
export type InvitedCustomer = CustomerWithFile & { readonly letterFile: string | null };

/** Yields each customer once its file is written. `isReissued` says that an earlier file has become void. */
export async function* inviteCustomers(context: InviteContext, invitees: readonly Invitee[]) {
  const { call, node, request, folder } = context;
  const earlier = await call('customer.list', { name: request.name });
  const { template, recordsPeriods } = await call('fleet.get', { name: request.name });
  await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
  for (const invitee of invitees) {
    const replaced = request.again ? earlier.find(({ customer }) => nameKey(customer) === nameKey(invitee.invitee)) : undefined;
    const view = await call('customer.invite', { ...request, customer: invitee.invitee });
    await node?.withdrawIfOpen(replaced?.admissionId ?? null);
    const written = await writeInvitationFile(context, view, invitee);
    const letterFile = await writeCoverLetter(context, written, { template, recordsPeriods });
    yield { written: { ...written, letterFile }, isReissued: replaced !== undefined };
  }
}

/** Writes the letter, if one is wanted, and returns its path. An earlier letter is replaced, because its addresses may be outdated. */
async function writeCoverLetter(context: InviteContext, { customer, path, machinesMax }: CustomerWithFile, fleet: FleetFacts) {
  const { letter, from, request, folder, networkText } = context;
  if (letter === undefined || path === null) return null;
  const { downloadUrl, translate } = letter;
  const { network } = readNetworkFile(networkText);
  const forIt = { ...fleet, serviceUrls: urlsOf(network), companies: network.nodes?.length || 1, machinesMax };
  const facts = { customer, from, fleet: request.name, invitationFile: basename(path), downloadUrl, ...forIt };
  const file = join(folder, `${basename(path, extname(path))}.letter.txt`);
  await writeFileAtomically(file, utf8(coverLetterText(facts, translate)));
  return file;
}

async function writeInvitationFile(context: InviteContext, view: CustomerView, { startingCoins }: Invitee): Promise<CustomerWithFile> {
  if (view.state === 'withdrawn') return { ...view, path: null, isNew: false };
  const { call, request, from, days } = context;
  const { path, found } = await chooseFile(context, view);
  const node = context.admits && view.state === 'invited' ? context.node : null;
  const hasAdmission = found?.admission !== undefined && node?.isGood(admissionIdOf(admissionKeyOf(found.admission)));
  const isCurrent = found !== null && invitationIdOf(found.fleet) === view.invitationId && !hasMoved(found.network, context.networkText);
  if (isCurrent && (hasAdmission || node === null)) return { ...view, path, isNew: false };

  await node?.withdrawIfOpen(view.admissionId);
  const admission = await node?.admit({ invitee: view.customer, startingCoins, days });
  return { ...(await call('customer.save', { name: request.name, customer: view.customer, path, from, admission })), isNew: true };
}

/** Whether the network has left all addresses of an earlier network file, so that a newcomer cannot join with that file. */
function hasMoved(earlierText: string, currentText: string): boolean {
  if (earlierText === currentText) return false;
  const current = readNetworkFile(currentText).network.chain.rpcUrls;
  return !readNetworkFile(earlierText).network.chain.rpcUrls.some((url) => current.includes(url));
}

/**
 * Returns the existing invitation file of this customer and fleet, or else the first free file name.
 * It never chooses the name of an unrelated file, even if that name differs in case.
 */
async function chooseFile(
  { folder, request }: InviteContext,
  { customer, code }: CustomerView,
): Promise<{ path: string; found: FleetInvitation | null }> {
  const present = new Map((await readdir(folder)).map((name) => [name.normalize().toUpperCase(), name]));
  for (let copy = 1; ; copy++) {
    const fileName = invitationFileName(customer, copy);
    const existing = present.get(fileName.toUpperCase());
    const path = join(folder, existing ?? fileName);
    if (existing === undefined) return { path, found: null };
    const found = await invitationAt(path);
    const isOwn = found !== null && makerCode(found.fleet.maker) === code && found.fleet.template.name === request.name;
    if (isOwn && nameKey(found.invitee ?? '') === nameKey(customer)) return { path, found };
  }
}

async function invitationAt(path: string): Promise<FleetInvitation | null> {
  const isOtherFile = (error: unknown) => isAppError(error, 'INVITATION_FALSE') || isAppError(error, 'FILE_TOO_LARGE');
  const reading = textFile(path, say`a file in the folder for the invitations`);
  return reading.then(fleetInvitationIn).catch(fallBackTo(null, isOtherFile));
}
