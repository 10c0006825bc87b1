// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {Address} from '@openzeppelin/contracts/utils/Address.sol';
import {StorageSlot} from '@openzeppelin/contracts/utils/StorageSlot.sol';
import {ECDSA} from '@openzeppelin/contracts/utils/cryptography/ECDSA.sol';
import {EIP712} from '@openzeppelin/contracts/utils/cryptography/EIP712.sol';
import {IAuthorities} from './interfaces/IAuthorities.sol';
import {Traceable} from './libraries/Traceable.sol';

/// @title The joint account of a network's authorities
contract Authorities is IAuthorities, EIP712, Traceable {
  bytes32 private constant CALL_TYPEHASH = keccak256('Call(address target,uint256 value,bytes data,uint64 until)');
  /// @dev Validators read this slot directly, so its position must never change.
  bytes32 private constant ORDER_SLOT = keccak256('vouchsafe.validators.order');
  uint256 private constant SIGNATURE_BYTES = 65;
  uint256 public constant AUTHORITIES_MAX = 15;

  /// @inheritdoc IAuthorities
  uint64 public changes;
  /// @inheritdoc IAuthorities
  bytes32 public networkFile;
  /// @inheritdoc IAuthorities
  bytes public shares;

  address[] private _accounts;
  mapping(address account => bool) private _isAuthority;
  mapping(bytes32 digest => bool) private _made;

  modifier onlySelf() {
    if (msg.sender != address(this)) revert NotSelf(msg.sender);
    _;
  }

  constructor(address[] memory accounts_) EIP712('Vouchsafe', '3') {
    _replaceAccounts(accounts_);
  }

  /// @notice Accepts coins for the treasury.
  receive() external payable {}

  /// @inheritdoc IAuthorities
  function make(Call calldata made, bytes[] calldata signatures) external returns (bytes memory) {
    if (block.timestamp > made.until) revert TooLate(made.until);
    bytes32 digest = _digest(made);
    if (_made[digest]) revert AlreadyMade(digest);
    if (signatures.length < threshold()) revert TooFewSignatures(signatures.length, threshold());
    address signer;
    for (uint256 i = 0; i < signatures.length; i++) {
      signer = _signerAfter(signer, digest, signatures[i]);
      if (signer == address(0)) revert SignerInvalid(i);
    }

    // Mark the call as made before running it, because the target may re-enter this function.
    _made[digest] = true;
    emit Made(digest, made.target);
    if (made.data.length != 0) return Address.functionCallWithValue(made.target, made.data, made.value);
    Address.sendValue(payable(made.target), made.value);
    return '';
  }

  /// @inheritdoc IAuthorities
  function change(
    uint64 number,
    address[] calldata next,
    bytes calldata sealedShares,
    bytes32 previousFile,
    bytes32 file
  ) external onlySelf {
    if (number != changes + 1) revert ChangeOutOfOrder(number, changes + 1);
    changes = number;
    shares = sealedShares;
    _replaceAccounts(next);
    _replaceFile(previousFile, file);
    // Cancel any authorised change of the validators (see `order`).
    // Otherwise the former majority could keep such a change unsent, and send it after the authorities have been replaced.
    StorageSlot.getBytes32Slot(ORDER_SLOT).value = 0;
    emit Changed(number, next);
  }

  /// @inheritdoc IAuthorities
  function name(bytes32 previousFile, bytes32 file) external onlySelf {
    _replaceFile(previousFile, file);
  }

  /// @inheritdoc IAuthorities
  function order(bytes calldata data) external onlySelf {
    StorageSlot.getBytes32Slot(ORDER_SLOT).value = keccak256(data);
  }

  /// @notice Implements ERC-1271. Returns this function's selector if a majority of the authorities signed `digest`, and 0 otherwise.
  /// @param signatures concatenated signatures of 65 bytes each, sorted by the signers' addresses in ascending order
  function isValidSignature(bytes32 digest, bytes calldata signatures) external view returns (bytes4) {
    if (signatures.length % SIGNATURE_BYTES != 0 || signatures.length < threshold() * SIGNATURE_BYTES) return 0;
    address signer;
    for (uint256 start = 0; start < signatures.length; start += SIGNATURE_BYTES) {
      signer = _signerAfter(signer, digest, signatures[start:start + SIGNATURE_BYTES]);
      if (signer == address(0)) return 0;
    }
    return this.isValidSignature.selector;
  }

  /// @inheritdoc IAuthorities
  function accounts() external view returns (address[] memory) {
    return _accounts;
  }

  /// @inheritdoc IAuthorities
  function threshold() public view returns (uint256) {
    return _accounts.length / 2 + 1;
  }

  /// @inheritdoc IAuthorities
  function state() external view returns (uint64, address[] memory, uint256, bytes memory, bytes32) {
    return (changes, _accounts, threshold(), shares, networkFile);
  }

  /// @inheritdoc IAuthorities
  function isMade(Call calldata made) external view returns (bool) {
    return _made[_digest(made)];
  }

  function _digest(Call calldata made) private view returns (bytes32) {
    return _hashTypedDataV4(keccak256(abi.encode(CALL_TYPEHASH, made.target, made.value, keccak256(made.data), made.until)));
  }

  /// @dev Returns the signer's address if the signer is an authority and the address is greater than `previous`. Otherwise returns zero.
  /// Requiring ascending addresses ensures that no authority's signature is counted twice.
  function _signerAfter(address previous, bytes32 digest, bytes calldata signature) private view returns (address) {
    (address signer, , ) = ECDSA.tryRecoverCalldata(digest, signature);
    return signer > previous && _isAuthority[signer] ? signer : address(0);
  }

  function _replaceAccounts(address[] memory next) private {
    if (next.length == 0 || next.length > AUTHORITIES_MAX) revert AccountsInvalid();
    for (uint256 i = 0; i < _accounts.length; i++) _isAuthority[_accounts[i]] = false;
    for (uint256 i = 0; i < next.length; i++) {
      if (next[i] == address(0) || _isAuthority[next[i]]) revert AccountsInvalid();
      _isAuthority[next[i]] = true;
    }
    _accounts = next;
  }

  function _replaceFile(bytes32 previousFile, bytes32 file) private {
    if (previousFile != networkFile) revert FileOutdated(networkFile);
    if (file == previousFile) return;
    if (file == 0) revert FileMissing();
    networkFile = file;
    emit Named(file);
  }
}
