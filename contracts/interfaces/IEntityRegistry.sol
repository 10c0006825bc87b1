// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @title The enrolled pseudonyms (section 6.1 of the paper cited in docs/spec/encryption.md)
/// @notice Stores the roles, expiry and public keys of each pseudonym. Members' real names are never stored on the chain.
/// The PKG's account (the "enrolment account") signs every entry. If that account is a contract, its signatures follow ERC-1271.
/// Invariants: a pseudonym's expiry time can only move later, and a revocation is permanent.
interface IEntityRegistry {
  /// @notice The EIP-712 struct that the PKG signs for one pseudonym.
  struct Enrolment {
    address pseudonym; // the pseudonym's address on the chain
    bytes32 requestKey; // Ed25519 public key that verifies the pseudonym's HTTP requests
    bytes32 messageKey; // X25519 public key with which others encrypt messages to the pseudonym
    uint32 roles; // bit mask of the roles in libraries/Roles.sol
    uint64 expiry; // last second at which the enrolment is valid, in Unix time
    uint256 secretCommitment; // reserved, always 0
  }

  /// @notice The stored state of a pseudonym. All fields are zero if it was never enrolled.
  struct Entity {
    bytes32 requestKey;
    bytes32 messageKey;
    uint32 roles;
    uint64 expiry;
    bool revoked;
    uint256 secretCommitment;
  }

  /// @notice A pseudonym was enrolled, or its enrolment was renewed.
  event Enrolled(
    address indexed pseudonym,
    bytes32 requestKey,
    bytes32 messageKey,
    uint32 roles,
    uint64 expiry,
    uint256 secretCommitment
  );
  /// @notice A pseudonym was revoked permanently.
  event Revoked(address indexed pseudonym);

  /// @notice The signature is not from the enrolment account, or it was made for other fields, another chain or another contract.
  error SignatureInvalid();
  /// @notice The pseudonym or one of its keys is zero, or the roles are empty or unknown.
  error EnrolmentInvalid();
  /// @notice The new enrolment must expire in the future, and later than the stored enrolment.
  /// The comparison with the stored enrolment prevents anyone from replaying an old enrolment.
  error EnrolmentStale(uint64 expiry, uint64 floor);
  /// @notice A revoked pseudonym cannot be enrolled or revoked again. The member needs a new pseudonym.
  error PseudonymRevoked(address pseudonym);
  /// @notice Only the enrolment account may revoke without a signature.
  error NotEnrolmentAccount(address caller);
  /// @notice `enrolmentAccount` or `parametersHash` is zero, or the earlier registry (see {earlier}) has a different `parametersHash`.
  error ParametersInvalid();
  /// @notice {adopt} is not available: there is no earlier registry, or the PKG has already been split among the authorities.
  error AdoptionClosed();
  /// @notice In a registry that was deployed for a split of the PKG, an enrolment may last at most 730 days.
  error EnrolmentTooLong(uint64 expiry);

  /// @notice Copies revocations and newer enrolments from the earlier registry. A copied enrolment lasts at most 730 days.
  /// Anyone may call this until the PKG has been split among the authorities. After the split, this contract ignores the earlier registry.
  /// Otherwise the old PKG could replace an owner's public keys in the earlier registry and have them copied here.
  /// The old PKG could then pose as that owner, and request the keys of the owner's datasets.
  function adopt(address[] calldata pseudonyms) external;

  /// @notice Enrols or renews a pseudonym. Anyone may submit the PKG's signed enrolment.
  function enrol(Enrolment calldata enrolment, bytes calldata signature) external;

  /// @notice Revokes a pseudonym, even before it is enrolled. Only the enrolment account may call this.
  function revoke(address pseudonym) external;

  /// @notice Revokes a pseudonym if the PKG has signed `Revocation(address pseudonym)`. Anyone may send the transaction.
  function revoke(address pseudonym, bytes calldata signature) external;

  /// @notice Returns the registry that the network used before its PKG was split among authorities. Returns zero if there was no split.
  function earlier() external view returns (IEntityRegistry);

  /// @notice Returns the account that signs enrolments. The account is set at deployment and never changes.
  function enrolmentAccount() external view returns (address);

  /// @notice Returns the SHA-256 of the re-encryption scheme's public parameters. The hash is set at deployment and never changes.
  function parametersHash() external view returns (bytes32);

  /// @notice Returns whether the network uses development proving keys, whose creator could forge proofs. The value is set at deployment.
  function development() external view returns (bool);

  /// @notice Returns the stored state of a pseudonym.
  function entity(address pseudonym) external view returns (Entity memory);

  /// @notice Returns whether the pseudonym has a valid enrolment with all roles in the bit mask `role`.
  /// An enrolment is valid until it expires or is revoked.
  function isLive(address pseudonym, uint32 role) external view returns (bool);
}
