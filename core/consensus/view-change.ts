/**
 * Defines and verifies the messages of a PBFT view change (rules V1 to V3 in docs/spec/consensus.md). In each view, one group of validators
 * (members), the *primary*, proposes the blocks. If it makes no progress, each member signs a VIEW-CHANGE, and the next primary combines
 * these into a NEW-VIEW. After a member has signed a VIEW-CHANGE, it never votes in a lower view.
 */
import { fromHex, type Hex, utf8 } from '../base/bytes.ts';
import type { Committee, GroupId } from './committee.ts';
import { encodeSigningPrefix, type MemberSignature, type Verify } from './signing.ts';
import { type Certificate, isCertificate, isValidSlot } from './vote.ts';

const viewChangeTag = utf8('vouchsafe:rbft:statement:1');

/** A lock: a block for which a quorum of groups voted PREPARE in `view`. A member must report its lock in each VIEW-CHANGE. */
export interface LockedBlock {
  readonly view: number;
  readonly blockHash: Hex;
}

/** A member's signed request to move to `newView`. */
export interface ViewChange extends MemberSignature {
  readonly newView: number;
  /** The height of the member's last final block. The genesis block has height 0. */
  readonly finalHeight: number;
  readonly finalHash: Hex;
  /** The member's lock on a block at height (`finalHeight` + 1), or null if the member has no lock. */
  readonly lock: LockedBlock | null;
}

/** A VIEW-CHANGE with the certificates that prove its fields. A certificate holds the votes of a quorum of groups. */
export interface ProvenViewChange {
  readonly viewChange: ViewChange;
  /** The certificate of the block at `finalHeight`. Null if this epoch has no final block yet. */
  readonly finalCertificate: Certificate | null;
  /** The PREPARE certificate of the lock, or null if there is no lock. */
  readonly lockCertificate: Certificate | null;
}

/** Starts a view, and determines which block the view's primary group may propose. */
export interface NewView {
  readonly view: number;
  /** The VIEW-CHANGEs from a quorum of groups. Each of these groups contributes the VIEW-CHANGEs of a majority of its members. */
  readonly viewChanges: readonly ViewChange[];
  /** The COMMIT certificate of the highest final block that `viewChanges` report. Null if this epoch has no final block yet. */
  readonly finalCertificate: Certificate | null;
  /**
   * `viewChanges` may report locks at the height that follows the highest final block.
   * This field is the PREPARE certificate of the lock with the highest view among them. Null if there is no lock at that height.
   */
  readonly lockCertificate: Certificate | null;
}

/**
 * The last block before an epoch, which is a run of blocks with the same validators.
 * The epoch's members accept this block as final without a certificate.
 */
export interface EpochStart {
  readonly height: number;
  readonly blockHash: Hex;
}

export function viewChangeBytes(committee: Committee, group: GroupId, viewChange: Omit<ViewChange, 'signature'>): Uint8Array {
  const { member, newView, finalHeight, finalHash, lock } = viewChange;
  const encoder = encodeSigningPrefix(committee, viewChangeTag)
    .uint(group, 2)
    .uint(member, 2)
    .uint(newView, 8)
    .uint(finalHeight, 8)
    .fixed(fromHex(finalHash), 32)
    .uint(lock === null ? 0 : 1, 1);
  if (lock !== null) encoder.uint(lock.view, 8).fixed(fromHex(lock.blockHash), 32);
  return encoder.finish();
}

/** Checks only the signature. It does not check that the reported final block and lock exist. */
export function isViewChangeSigned(committee: Committee, verify: Verify, viewChange: ViewChange): boolean {
  const { member, newView, finalHeight, signature } = viewChange;
  return (
    committee.has(member) &&
    isValidSlot({ height: finalHeight, view: newView }) &&
    verify(committee.publicKey(member), viewChangeBytes(committee, committee.groupOf(member), viewChange), signature)
  );
}

/**
 * Checks a VIEW-CHANGE's signature, and the certificates of the reported final block and lock.
 * If a required certificate is missing or invalid, the whole message is invalid (rule V1).
 */
export function isProvenViewChange(
  committee: Committee,
  verify: Verify,
  epochStart: EpochStart,
  { viewChange, finalCertificate, lockCertificate }: ProvenViewChange,
): boolean {
  const { newView, finalHeight, finalHash, lock } = viewChange;
  if (!isViewChangeSigned(committee, verify, viewChange)) return false;
  if (!isFinal(committee, verify, epochStart, finalHeight, finalHash, finalCertificate)) return false;
  if (lock === null) return lockCertificate === null;
  return (
    lock.view < newView &&
    lockCertificate !== null &&
    lockCertificate.phase === 'prepare' &&
    lockCertificate.height === finalHeight + 1 &&
    lockCertificate.view === lock.view &&
    lockCertificate.blockHash === lock.blockHash &&
    isCertificate(committee, verify, lockCertificate)
  );
}

function isFinal(
  committee: Committee,
  verify: Verify,
  epochStart: EpochStart,
  height: number,
  hash: Hex,
  certificate: Certificate | null,
): boolean {
  // A reported block must not be older than the last block before the epoch.
  // That last block needs no certificate, because every member already has it.
  if (height < epochStart.height) return false;
  if (height === epochStart.height) return hash === epochStart.blockHash && certificate === null;
  return (
    certificate !== null &&
    certificate.phase === 'commit' &&
    certificate.height === height &&
    certificate.blockHash === hash &&
    isCertificate(committee, verify, certificate)
  );
}

/**
 * Returns the highest final block that the VIEW-CHANGEs report.
 * Among the reported locks at the next height, also returns the lock with the highest view.
 */
export function summarizeViewChanges(
  viewChanges: readonly ViewChange[],
): { finalHeight: number; finalHash: Hex; lock: LockedBlock | null } | null {
  let highest: ViewChange | undefined;
  for (const viewChange of viewChanges) if (highest === undefined || viewChange.finalHeight > highest.finalHeight) highest = viewChange;
  if (highest === undefined) return null;
  let lock: LockedBlock | null = null;
  for (const viewChange of viewChanges)
    if (viewChange.finalHeight === highest.finalHeight && viewChange.lock !== null && (lock === null || viewChange.lock.view > lock.view))
      lock = viewChange.lock;
  return { finalHeight: highest.finalHeight, finalHash: highest.finalHash, lock };
}

/**
 * Verifies a NEW-VIEW against four rules:
 * 1. The VIEW-CHANGEs are for exactly this view. They come from a quorum of groups, and from a majority of each of these groups.
 * 2. The highest reported final block has a certificate.
 * 3. Among the reported locks at the next height, the lock with the highest view has a certificate.
 * 4. If a reported lock at that height differs from the certified lock, the reported lock has a lower view.
 */
export function isNewView(committee: Committee, verify: Verify, epochStart: EpochStart, newView: NewView): boolean {
  const { view, viewChanges, finalCertificate, lockCertificate } = newView;
  if (viewChanges.length > committee.size || new Set(viewChanges.map(({ member }) => member)).size !== viewChanges.length) return false;
  if (!viewChanges.every((viewChange) => viewChange.newView === view && isViewChangeSigned(committee, verify, viewChange))) return false;
  const countByGroup = new Map<GroupId, number>();
  for (const { member } of viewChanges) countByGroup.set(committee.groupOf(member), (countByGroup.get(committee.groupOf(member)) ?? 0) + 1);
  if (countByGroup.size !== committee.quorum) return false;
  if (![...countByGroup].every(([group, count]) => count === committee.majority(group))) return false;
  const summary = summarizeViewChanges(viewChanges);
  if (summary === null) return false;
  const { finalHeight, finalHash, lock } = summary;
  if (!isFinal(committee, verify, epochStart, finalHeight, finalHash, finalCertificate)) return false;
  // If two VIEW-CHANGEs report different hashes for the same final height, one of them is false.
  if (viewChanges.some((viewChange) => viewChange.finalHeight === finalHeight && viewChange.finalHash !== finalHash)) return false;
  if (lock === null) return lockCertificate === null;
  if (
    lockCertificate === null ||
    lockCertificate.phase !== 'prepare' ||
    lockCertificate.height !== finalHeight + 1 ||
    lockCertificate.view !== lock.view ||
    lockCertificate.blockHash !== lock.blockHash ||
    lock.view >= view ||
    !isCertificate(committee, verify, lockCertificate)
  )
    return false;
  return !viewChanges.some(
    (viewChange) =>
      viewChange.finalHeight === finalHeight &&
      viewChange.lock !== null &&
      viewChange.lock.view >= lockCertificate.view &&
      (viewChange.lock.view !== lockCertificate.view || viewChange.lock.blockHash !== lockCertificate.blockHash),
  );
}
