// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {IERC1271} from '@openzeppelin/contracts/interfaces/IERC1271.sol';

/// @title The joint account of a network's authorities
/// @notice This account enrols members, judges sales and owns the network's coins. It acts only if a majority of the authorities sign.
/// Invariants: a call runs at most once, and never after its deadline. Only signatures of current authorities are accepted.
interface IAuthorities is IERC1271 {
  /// @notice The EIP-712 struct that authorities sign.
  struct Call {
    address target;
    uint256 value; // wei
    bytes data; // empty for a payment
    uint64 until; // last second at which the call is valid, in Unix time
  }

  /// @notice The list of authorities was replaced.
  event Changed(uint64 indexed number, address[] accounts);
  /// @notice The stored hash of the network file was replaced. `file` is the new hash.
  event Named(bytes32 indexed file);
  /// @notice A call ran. `digest` is its EIP-712 hash.
  event Made(bytes32 indexed digest, address indexed target);

  /// @notice The function can be called only through {make}.
  error NotSelf(address caller);
  /// @notice The list of authorities is empty or too long, or contains a duplicate or the zero address.
  error AccountsInvalid();
  /// @notice Changes must be numbered consecutively.
  error ChangeOutOfOrder(uint64 number, uint64 expected);
  /// @notice The call's `previousFile` is not the hash of the current network file.
  error FileOutdated(bytes32 current);
  /// @notice Once the hash of the network file is set, it cannot be reset to zero.
  error FileMissing();
  /// @notice The call's deadline has passed.
  error TooLate(uint64 until);
  /// @notice The call has already run.
  error AlreadyMade(bytes32 digest);
  /// @notice The call has too few signatures. A majority of the authorities must sign.
  error TooFewSignatures(uint256 given, uint256 needed);
  /// @notice A signature is malformed, out of order, or not from a current authority.
  error SignerInvalid(uint256 index);

  /// @notice Runs a call that a majority signed. Anyone may send the transaction.
  /// @param signatures sorted by the signers' addresses, in ascending order
  function make(Call calldata made, bytes[] calldata signatures) external returns (bytes memory);

  /// @notice Replaces the authorities, their encrypted shares and the hash of the network file, all in one step.
  /// Also cancels any change of the validators that was authorised with {order}. This function can be called only through {make}.
  function change(uint64 number, address[] calldata next, bytes calldata sealedShares, bytes32 previousFile, bytes32 file) external;

  /// @notice Replaces the stored hash of the network file by `file`. Fails unless the stored hash equals `previousFile`.
  /// This function can be called only through {make}.
  function name(bytes32 previousFile, bytes32 file) external;

  /// @notice Authorises an "order", which is an instruction that sets a new list of validators.
  /// The contract stores the order's hash, which replaces the hash of the previous order. This function can be called only through {make}.
  function order(bytes calldata data) external;

  /// @notice Returns how many times {change} has run. The number is 0 until the first shares are published.
  function changes() external view returns (uint64);

  /// @notice Returns the accounts of the authorities, in the same sequence as their encrypted shares in {shares}.
  function accounts() external view returns (address[] memory);

  /// @notice Returns the minimum number of authorities that form a majority.
  function threshold() external view returns (uint256);

  /// @notice Returns the public points Ha and Hb (see docs/spec/authorities.md) and the authorities' encrypted shares.
  /// Clients must verify these values, because the contract cannot.
  function shares() external view returns (bytes memory);

  /// @notice Returns the SHA-256 of the network file, or 0 if no hash is stored yet.
  /// While no hash is stored, a network file is valid if the network's creator (the first operator) has signed it.
  function networkFile() external view returns (bytes32);

  /// @notice Returns {changes}, {accounts}, {threshold}, {shares} and {networkFile} in one call, so all values come from the same block.
  function state() external view returns (uint64, address[] memory, uint256, bytes memory, bytes32);

  /// @notice Returns whether the call has run.
  function isMade(Call calldata made) external view returns (bool);
}
