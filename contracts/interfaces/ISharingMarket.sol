// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {Proof} from './IProofVerifier.sol';

/// @title The market of version 1 (sections 6.3 and 6.6 to 6.9 of the paper cited in docs/spec/encryption.md)
/// @notice A consumer (buyer) publishes a requirement, and owners make offers for it. Each offer is for one dataset.
/// "Escrow" is the money that the consumer pays in advance. A "bond" is a deposit. A "credit" is money that an account can withdraw.
/// When the consumer accepts an offer, the contract takes the price out of the escrow and "locks" it for that offer.
/// Invariants: the contract's balance is the sum of all escrow, all locked prices, all bonds and all credits.
/// Money leaves only by {withdraw}.
interface ISharingMarket {
  enum RequirementState {
    None, // never published
    Open, // owners can make offers until the deadline; after the deadline, unused escrow can be reclaimed
    Closed // unused escrow was reclaimed
  }

  /// In each state, one party must act before the deadline `dueAt`. After `dueAt`, anyone may call the function in the last column.
  /// grantWindow, deliverWindow and confirmWindow are time limits from {Terms}.
  ///
  ///   state       waits for          until (dueAt)            then
  ///   Proving     owner              the offer's deadline     expire: bond back to the owner
  ///   Verified    consumer           the offer's deadline     expire: bond back to the owner
  ///   Accepted    owner              grantWindow              refund: price and the owner's bond to the consumer
  ///   Granted     consumer or owner  deliverWindow            refund: price to the consumer; see {refund} for the owner's bond
  ///   Delivered   consumer           confirmWindow            claim: price and bonds to the owner
  ///   Disputed    arbiters           (reserved, never entered)
  ///   Paid, Refunded, Expired, Revoked are final: no money is left in the offer.
  enum OfferState {
    None,
    Proving,
    Verified,
    Accepted,
    Granted,
    Delivered,
    Disputed,
    Paid,
    Refunded,
    Expired,
    Revoked
  }

  /// @notice The conditions on one column. Bounds are encoded like the column's cells (docs/spec/version-1.md). All fields are zero if the slot
  /// is unused.
  struct Slot {
    uint256 colHash;
    uint64 lo;
    uint64 hi;
    uint64 meanLo;
  }

  /// @notice The public content of a requirement (docs/spec/version-1.md, "Requirements").
  struct RequirementFields {
    uint8 slotCount;
    uint32 minRows;
    bool timeUsed;
    uint64 timeFrom;
    uint64 timeTo;
    uint64 minSpan;
    uint8 width; // bits per value
    uint256[4] keywords;
    uint64[4] meanHi;
    Slot[4] slots;
  }

  /// @notice The commercial terms, fixed when the requirement is published.
  struct Terms {
    uint128 price; // wei per offer
    uint128 bond; // from 1 wei up to the price. The owner pays a bond with {offer}. The consumer pays one with {notDelivered}.
    uint64 deadline; // Unix seconds: the last second to make, prove and accept offers
    uint32 grantWindow; // seconds that the owner has for {grant}, counted from {accept}
    uint32 deliverWindow; // seconds allowed for the delivery, counted from {grant}; {notDelivered} restarts this period
    uint32 confirmWindow; // seconds that the consumer has for {confirm}, counted from {acknowledge} or {post}
    address currency; // must be 0, which means the native coin
    uint64 exclusiveUntil; // must be 0, which means not exclusive
    bytes32 arbitersHash; // reserved for a hash that identifies arbiters, who would decide disputes; may be 0
  }

  /// @notice The stored parts of a requirement. The conditions are not stored, and appear only in the event {RequirementPublished}.
  struct Requirement {
    RequirementState state;
    address publisher; // the consumer
    uint8 slotCount;
    uint8 width;
    uint128 escrow; // wei that the consumer has paid in, and that is not locked for any offer
    uint256 requirementHash; // hash of the conditions (h' in the paper)
    Terms terms;
  }

  /// @notice One offer. When it ends, the contract credits the price and the bonds to the parties, and sets those amounts to 0 here.
  /// The owner submits one proof for each "segment" (a run of consecutive rows), and then one proof for the whole dataset.
  struct Offer {
    OfferState state;
    address owner;
    uint64 deadline; // last second to prove and accept this offer
    uint64 dueAt; // last second for the next party to act
    uint64 provedRows; // total number of rows in the segments that are proved so far
    uint32 provedSegments; // number of segments proved so far
    bytes32 requestId;
    bytes32 datasetId;
    uint256 datasetRoot;
    bytes32 templateId;
    uint256 binding;
    uint128 price; // wei locked for this offer
    uint128 ownerBond; // wei
    uint128 consumerBond; // wei that the consumer paid when calling {notDelivered}
  }

  /// @notice The re-encryption grant of an offer. All fields are zero if there is no grant.
  struct Grant {
    bytes32 grantHash; // SHA-256 of the encoded grantCtx, t, n, proxies, K1, W, R
    uint8 threshold; // number of proxies needed for a delivery (t)
    uint8 proxies; // total number of proxies (n)
    uint64 liveUntil; // Unix seconds
    bool revoked;
  }

  /// @notice The submission for one segment: the public signals, the proof and the owner's signature.
  /// The signals are, in order: result, requirement hash, datasetRoot, binding, owner, datasetId, segment index, rows, partial value.
  /// The contract stores each segment's "partial value", and later checks the proof of the whole dataset against these values.
  struct SegmentSubmission {
    uint256[9] publicSignals;
    Proof proof;
    bytes signature;
  }

  /// @notice The values that the consumer has checked before accepting.
  struct Acceptance {
    bytes32 recordHash; // EIP-712 struct hash of the data record
    bytes32 headerHash;
    bytes32 ciphertextHash;
    uint256 price;
    bytes32 arbitersHash;
  }

  /// @notice All that the consumer needs for decryption, except the encrypted file. The contract checks the hashes of `header` and
  /// `grant`, but not the curve points in the delivery. Anyone can verify those points off-chain.
  struct Delivery {
    bytes header; // the bytes whose SHA-256 is the record's headerHash: ctx, C1, C2, C4
    bytes grant; // the bytes whose SHA-256 is the grantHash: grantCtx, t, n, proxies, K1, W, R
    bytes[] fragments; // at least t fragments, each with a proof that it is correct
  }

  event RequirementPublished(
    bytes32 indexed requestId,
    address indexed publisher,
    uint256 indexed requirementHash,
    RequirementFields fields,
    Terms terms,
    uint256 escrow,
    string words
  );
  event RequirementFunded(bytes32 indexed requestId, address indexed publisher, uint256 amount, uint256 escrow);
  event RequirementClosed(bytes32 indexed requestId, address indexed publisher, uint256 returned);

  event OfferMade(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed owner,
    bytes32 datasetId,
    uint256 datasetRoot,
    bytes32 templateId,
    uint64 deadline,
    uint256 binding
  );
  event SegmentProved(uint256 indexed offerId, bytes32 indexed requestId, uint256 indexed segmentIndex, uint256 rows, uint256 partialValue);
  event OfferVerified(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed owner,
    uint256 segmentCount,
    uint256 totalRows
  );
  event OfferAccepted(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed consumer,
    Acceptance acceptance,
    uint64 dueAt
  );
  event OfferGranted(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed owner,
    bytes32 grantHash,
    uint8 threshold,
    uint8 proxies,
    uint64 liveUntil,
    uint64 dueAt
  );
  event DeliveryAcknowledged(uint256 indexed offerId, bytes32 indexed requestId, address indexed consumer, uint64 dueAt);
  event DeliveryMissing(uint256 indexed offerId, bytes32 indexed requestId, address indexed consumer, uint256 bond, uint64 dueAt);
  event DeliveryPosted(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed poster,
    Delivery delivery,
    uint64 dueAt
  );
  /// @notice The consumer confirmed the delivery, and the contract credited the price to the owner.
  event OfferConfirmed(uint256 indexed offerId, bytes32 indexed requestId, address indexed consumer, uint256 price);
  /// @notice The consumer did not confirm the delivery in time, so the contract credited the price to the owner.
  event OfferClaimed(uint256 indexed offerId, bytes32 indexed requestId, address indexed owner, uint256 price);
  event OfferRefunded(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed consumer,
    uint256 price,
    uint256 forfeitedBond
  );
  event OfferExpired(uint256 indexed offerId, bytes32 indexed requestId, address indexed owner);
  /// @notice The owner revoked the offer before delivery. If the consumer has not yet accepted, the owner loses nothing.
  event OfferRevoked(
    uint256 indexed offerId,
    bytes32 indexed requestId,
    address indexed owner,
    uint256 price,
    uint256 forfeitedBond
  );
  /// @notice After the delivery, the owner revoked the grant, so the proxies stop re-encrypting. No money moved.
  event GrantRevoked(uint256 indexed offerId, bytes32 indexed requestId, address indexed owner);

  event Credited(address indexed account, uint256 amount);
  event Withdrawn(address indexed account, address indexed to, uint256 amount);

  /// @notice The account has no valid enrolment for this role.
  error NotLive(address account, uint32 role);
  /// @notice The caller may not take this step.
  error NotAllowed(address caller);
  /// @notice The offer's state does not allow this step.
  error WrongState(uint256 offerId, OfferState state);
  /// @notice There is no open requirement with this id.
  error RequirementNotOpen(bytes32 requestId);
  /// @notice The publisher has already used this salt.
  error RequirementAlreadyPublished(bytes32 requestId);
  /// @notice An offer with this id already exists.
  error OfferAlreadyMade(uint256 offerId);
  /// @notice One of the terms is invalid: the price, the bond, a time limit, the deadline, the currency or the exclusivity.
  error TermsInvalid();
  /// @notice The time for this step has passed.
  error TooLate(uint64 dueAt);
  /// @notice The other party still has time to act.
  error TooEarly(uint64 dueAt);
  /// @notice The call sent the wrong amount.
  error WrongPayment(uint256 given, uint256 expected);
  /// @notice The requirement's JSON description (`words`) is too long.
  error WordsTooLong(uint256 length, uint256 max);
  /// @notice The requirement's remaining escrow is less than the price of one offer.
  error EscrowTooSmall(uint256 escrow, uint256 price);
  /// @notice The caller has not recorded this dataset.
  error DatasetNotRecorded(bytes32 datasetId);
  /// @notice The chosen circuit (`templateId`) does not support the requirement's number of columns and bits per value.
  error WrongTemplate(bytes32 templateId);
  /// @notice The offer's deadline has passed already, or is later than the requirement's deadline.
  error DeadlineInvalid(uint64 deadline);

  /// @notice The signature is not the owner's, or it was made for other public signals or another deadline, chain or market.
  error SignatureInvalid();
  /// @notice The proof is not valid for these public signals.
  error ProofInvalid();
  /// @notice The proof is for another requirement, or the data does not meet the requirement (h != h' or R != 1 in the paper).
  error RequirementMismatch();
  /// @notice The proof's datasetRoot or datasetId belongs to another dataset.
  error WrongDataset();
  /// @notice The proof is bound to another offer, market, chain, circuit or deadline.
  error WrongBinding();
  /// @notice The proof is for another owner.
  error WrongOwner();
  /// @notice The contract has already accepted a proof for this segment.
  error SegmentAlreadyProved(uint256 segmentIndex);
  /// @notice The segment index or the number of segments exceeds the capacity of the chosen circuit.
  error SegmentOutOfRange(uint256 segmentIndex);
  /// @notice One of the dataset's segments is not proved, or a segment beyond the dataset's last segment is proved.
  error SegmentsIncomplete(uint256 segmentIndex);
  /// @notice The rows of the proved segments do not add up to the dataset's number of rows.
  error RowsMismatch(uint256 proved, uint256 total);
  /// @notice The proof of the whole dataset has a wrong public signal `challenge` or `evaluation`.
  /// The contract computes the correct values from the segments' partial values (see {SegmentSubmission}).
  error PartialsMismatch();

  /// @notice A field of the consumer's {Acceptance} differs from the value that is stored on the chain.
  error AcceptanceMismatch();
  /// @notice The grant's threshold, number of proxies, hash or lifetime is out of range.
  error GrantInvalid();
  /// @notice The delivery does not match the recorded hashes, or has fewer fragments than the threshold.
  error DeliveryMismatch();
  /// @notice The consumer has already called {notDelivered}.
  error AlreadyDeclared();
  /// @notice Nothing is credited to the caller.
  error NothingCredited(address account);
  /// @notice The grant is revoked already.
  error AlreadyRevoked();

  /// @notice Publishes a requirement, with a proof that its fields are valid. The contract derives the proof's public signals itself.
  /// `msg.value` becomes the escrow, and must be at least the price of one offer.
  /// @param requirementHash the Poseidon hash of the fields (h' in the paper)
  /// @param words the requirement as readable JSON. The contract does not read this JSON, so clients must compare it with `fields`.
  /// @return requestId keccak256(abi.encode(publisher, salt))
  function publish(
    bytes32 salt,
    uint256 requirementHash,
    RequirementFields calldata fields,
    Terms calldata terms,
    Proof calldata proof,
    string calldata words
  ) external payable returns (bytes32 requestId);

  /// @notice Adds escrow, so that more offers can be accepted. Only the requirement's publisher may call this.
  function fund(bytes32 requestId) external payable;

  /// @notice Closes the requirement and credits the unused escrow to the publisher. Anyone may call this after the deadline.
  function reclaim(bytes32 requestId) external;

  /// @notice Offers a dataset that the caller has recorded. `msg.value` must equal the bond.
  /// @return offerId uint256(keccak256(abi.encode(requestId, datasetId, owner, salt)))
  function offer(
    bytes32 requestId,
    bytes32 datasetId,
    bytes32 salt,
    bytes32 templateId,
    uint64 deadline
  ) external payable returns (uint256 offerId);

  /// @notice Submits the proofs of one or more segments. Anyone may call this, but only the owner who signed the proofs can be paid.
  /// The checks run in this order: (1) the owner's signature, (2) the proof, (3) the result and requirement hash, (4) the other signals.
  function submitSegments(uint256 offerId, SegmentSubmission[] calldata submissions) external;

  /// @notice Submits the proof of the whole dataset, with the same checks as {submitSegments}.
  /// All segments must be proved first, because the public signal `challenge` is computed from their partial values.
  function submitAggregate(
    uint256 offerId,
    uint256[11] calldata publicSignals,
    Proof calldata proof,
    bytes calldata signature
  ) external;

  /// @notice The consumer accepts a verified offer. This locks the price.
  function accept(uint256 offerId, Acceptance calldata acceptance) external;

  /// @notice Records a grant that the owner has signed. Anyone may submit it.
  function grant(
    uint256 offerId,
    bytes32 grantHash,
    uint8 threshold,
    uint8 proxies,
    uint64 liveUntil,
    bytes calldata signature
  ) external;

  /// @notice The consumer acknowledges the delivery. This starts confirmWindow.
  function acknowledge(uint256 offerId) external;

  /// @notice The consumer reports that nothing was delivered, and pays a bond. The consumer may do this once per offer.
  /// The call restarts deliverWindow, so the owner has time to call {post}.
  function notDelivered(uint256 offerId) external payable;

  /// @notice The owner, or a proxy with a valid enrolment, posts the delivery on the chain. This starts confirmWindow.
  /// Posting again, for example to correct a fragment, does not change the deadline.
  function post(uint256 offerId, Delivery calldata delivery) external;

  /// @notice The consumer confirms the data. The contract credits the price to the owner, and both parties get their bonds back.
  function confirm(uint256 offerId) external;

  /// @notice Credits the price and both bonds to the owner. Anyone may call this once confirmWindow has passed without a confirmation.
  function claim(uint256 offerId) external;

  /// @notice Credits the price and the consumer's bond to the consumer. Anyone may call this once grantWindow or deliverWindow has expired.
  /// The consumer also gets the owner's bond if the owner recorded no grant or did not answer {notDelivered}.
  /// In all other cases, the owner gets that bond back.
  function refund(uint256 offerId) external;

  /// @notice Gives the owner's bond back if the consumer has not accepted the offer. Anyone may call this after the offer's deadline.
  function expire(uint256 offerId) external;

  /// @notice The owner revokes the offer. Before acceptance, the owner gets the bond back. Between acceptance and delivery, the consumer
  /// gets the price and both bonds. After delivery, re-encryption stops and no money moves.
  function revoke(uint256 offerId) external;

  /// @notice Sends the caller's whole credit to the address `to`.
  function withdraw(address payable to) external;

  function requirementOf(bytes32 requestId) external view returns (Requirement memory);

  function offerOf(uint256 offerId) external view returns (Offer memory);

  function grantOf(uint256 offerId) external view returns (Grant memory);

  /// @notice Returns whether proxies may re-encrypt now. The result is false if the grant is revoked or has expired.
  /// The result is also false once the consumer has received a refund or can claim one.
  function isGrantLive(uint256 offerId) external view returns (bool);

  /// @notice Returns a bitmap of the proved segments. Bit i of `bitmap[w]` is set if segment 256 * w + i is proved.
  function provedSegments(uint256 offerId) external view returns (uint256[2] memory bitmap);

  /// @notice Returns the partial value stored for a segment, or 0 if the segment is not proved.
  function partialOf(uint256 offerId, uint256 segmentIndex) external view returns (uint256);

  /// @notice Returns the amount in wei that the account can withdraw.
  function creditOf(address account) external view returns (uint256);

  /// @notice These three functions return the addresses of the contracts that the market uses.
  function registry() external view returns (address);

  function records() external view returns (address);

  function verifier() external view returns (address);
}
