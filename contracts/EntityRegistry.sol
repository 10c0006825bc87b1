// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {EIP712} from '@openzeppelin/contracts/utils/cryptography/EIP712.sol';
import {SignatureChecker} from '@openzeppelin/contracts/utils/cryptography/SignatureChecker.sol';
import {IAuthorities} from './interfaces/IAuthorities.sol';
import {IEntityRegistry} from './interfaces/IEntityRegistry.sol';
import {Roles} from './libraries/Roles.sol';
import {Traceable} from './libraries/Traceable.sol';

/// @title The enrolled pseudonyms
contract EntityRegistry is IEntityRegistry, EIP712, Traceable {
  bytes32 private constant ENROLMENT_TYPEHASH =
    keccak256(
      'Enrolment(address pseudonym,bytes32 requestKey,bytes32 messageKey,uint32 roles,uint64 expiry,uint256 secretCommitment)'
    );
  bytes32 private constant REVOCATION_TYPEHASH = keccak256('Revocation(address pseudonym)');
  /// @dev The maximum lifetime of an enrolment, if this registry was deployed to split the PKG among authorities.
  /// Until the split is finished, the PKG can still sign enrolments alone. This limit ensures that those enrolments expire.
  /// An honest PKG never reaches the limit, because its enrolments last about 15 months at most.
  uint64 private constant UNSPLIT_SECONDS_MAX = 730 days;

  /// @inheritdoc IEntityRegistry
  address public immutable enrolmentAccount;
  /// @inheritdoc IEntityRegistry
  bytes32 public immutable parametersHash;
  /// @inheritdoc IEntityRegistry
  bool public immutable development;
  /// @inheritdoc IEntityRegistry
  IEntityRegistry public immutable earlier;

  mapping(address pseudonym => Entity) private _entities;

  constructor(address enrolmentAccount_, bytes32 parametersHash_, bool development_, IEntityRegistry earlier_) EIP712('Vouchsafe', '1') {
    if (enrolmentAccount_ == address(0) || parametersHash_ == 0) revert ParametersInvalid();
    if (address(earlier_) != address(0) && earlier_.parametersHash() != parametersHash_) revert ParametersInvalid();
    enrolmentAccount = enrolmentAccount_;
    parametersHash = parametersHash_;
    development = development_;
    earlier = earlier_;
  }

  /// @inheritdoc IEntityRegistry
  function adopt(address[] calldata pseudonyms) external {
    if (!_isSplitPending()) revert AdoptionClosed();
    uint64 expiryMax = uint64(block.timestamp) + UNSPLIT_SECONDS_MAX;
    for (uint256 i = 0; i < pseudonyms.length; i++) {
      Entity storage held = _entities[pseudonyms[i]];
      if (held.revoked) continue;
      Entity memory copy = earlier.entity(pseudonyms[i]);
      if (copy.expiry > expiryMax) copy.expiry = expiryMax;
      if (copy.expiry > held.expiry) _entities[pseudonyms[i]] = copy;
      held.revoked = copy.revoked;
    }
  }

  /// @inheritdoc IEntityRegistry
  function enrol(Enrolment calldata enrolment, bytes calldata signature) external {
    bytes32 structHash = keccak256(
      abi.encode(
        ENROLMENT_TYPEHASH,
        enrolment.pseudonym,
        enrolment.requestKey,
        enrolment.messageKey,
        enrolment.roles,
        enrolment.expiry,
        enrolment.secretCommitment
      )
    );
    _requireSigned(structHash, signature);
    if (
      enrolment.pseudonym == address(0) ||
      enrolment.requestKey == 0 ||
      enrolment.messageKey == 0 ||
      enrolment.roles == 0 ||
      enrolment.roles > Roles.ALL
    ) revert EnrolmentInvalid();
    // The limit on an enrolment's lifetime still applies after the split.
    // Otherwise the PKG could avoid the limit by faking a split, with its own accounts as the new authorities.
    if (enrolment.expiry > block.timestamp + UNSPLIT_SECONDS_MAX && address(earlier) != address(0)) revert EnrolmentTooLong(enrolment.expiry);

    Entity storage held = _entities[enrolment.pseudonym];
    if (held.revoked) revert PseudonymRevoked(enrolment.pseudonym);
    // Replaying an older enrolment would restore keys and roles that the PKG has replaced.
    if (enrolment.expiry <= held.expiry) revert EnrolmentStale(enrolment.expiry, held.expiry);
    if (enrolment.expiry <= block.timestamp) revert EnrolmentStale(enrolment.expiry, uint64(block.timestamp));

    held.requestKey = enrolment.requestKey;
    held.messageKey = enrolment.messageKey;
    held.roles = enrolment.roles;
    held.expiry = enrolment.expiry;
    held.secretCommitment = enrolment.secretCommitment;
    emit Enrolled(
      enrolment.pseudonym,
      enrolment.requestKey,
      enrolment.messageKey,
      enrolment.roles,
      enrolment.expiry,
      enrolment.secretCommitment
    );
  }

  /// @inheritdoc IEntityRegistry
  function revoke(address pseudonym) external {
    if (msg.sender != enrolmentAccount) revert NotEnrolmentAccount(msg.sender);
    _revoke(pseudonym);
  }

  /// @inheritdoc IEntityRegistry
  function revoke(address pseudonym, bytes calldata signature) external {
    bytes32 structHash = keccak256(abi.encode(REVOCATION_TYPEHASH, pseudonym));
    _requireSigned(structHash, signature);
    _revoke(pseudonym);
  }

  /// @inheritdoc IEntityRegistry
  function entity(address pseudonym) external view returns (Entity memory) {
    return _entities[pseudonym];
  }

  /// @inheritdoc IEntityRegistry
  function isLive(address pseudonym, uint32 role) external view returns (bool) {
    Entity storage held = _entities[pseudonym];
    return !held.revoked && block.timestamp <= held.expiry && held.roles & role == role;
  }

  function _isSplitPending() private view returns (bool) {
    return address(earlier) != address(0) && IAuthorities(enrolmentAccount).changes() == 0;
  }

  function _requireSigned(bytes32 structHash, bytes calldata signature) private view {
    if (!SignatureChecker.isValidSignatureNow(enrolmentAccount, _hashTypedDataV4(structHash), signature)) revert SignatureInvalid();
  }

  function _revoke(address pseudonym) private {
    if (_entities[pseudonym].revoked) revert PseudonymRevoked(pseudonym);
    _entities[pseudonym].revoked = true;
    emit Revoked(pseudonym);
  }
}
