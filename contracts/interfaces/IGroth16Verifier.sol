// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {IProofVerifier} from './IProofVerifier.sol';

/// @title A Groth16 verifier with an allow-list of verifying keys
/// @notice The deployer registers the network's verifying keys and then "seals" the list of keys. A sealed list cannot change.
/// Verification works only after sealing.
interface IGroth16Verifier is IProofVerifier {
  /// @notice A verifying key. In each coordinate of a G2 point, the imaginary part comes first (EIP-197).
  /// `ic` has one point for each public signal, and one extra point.
  struct VerifyingKey {
    uint256[2] alpha;
    uint256[2][2] beta;
    uint256[2][2] gamma;
    uint256[2][2] delta;
    uint256[2][] ic;
  }

  /// @notice A verifying key was registered. `keyHash` is the hash that {verifyingKeyHash} returns for this key.
  event VerifyingKeyRegistered(bytes32 indexed circuitId, bytes32 indexed keyHash, uint256 publicSignals, address data);
  /// @notice The list was sealed.
  event Sealed();

  /// @notice Only the deployer may register keys or seal the list.
  error NotDeployer(address caller);
  /// @notice The list is sealed and cannot change.
  error AlreadySealed();
  /// @notice Proofs cannot be verified until the list is sealed.
  error NotSealed();
  /// @notice The circuit has a key already.
  error CircuitAlreadyRegistered(bytes32 circuitId);
  /// @notice No key is registered for this circuit.
  error UnknownCircuit(bytes32 circuitId);
  /// @notice The key has no public signals, or too many.
  error PublicSignalCountInvalid(uint256 points);
  /// @notice A point of the key is invalid. Each point must be canonically encoded, and lie on its curve and in its subgroup.
  /// The point at infinity is refused too.
  error PointInvalid();
  /// @notice delta equals gamma or -gamma, so anyone could forge proofs. A ceremony produces such a key if nobody contributes.
  error DeltaEqualsGamma();
  /// @notice The circuit expects a different number of public signals.
  error PublicSignalsMismatch(uint256 given, uint256 expected);
  /// @notice A public signal is at least r, the size of the scalar field. Without this check, a proof for the signal x
  /// would also be accepted for x + r.
  error PublicSignalOutOfField(uint256 index);

  /// @notice Puts a verifying key on the list.
  function register(bytes32 circuitId, VerifyingKey calldata key) external;

  /// @notice Seals the list permanently.
  function seal() external;

  /// @notice Returns the account that may register keys until the list is sealed.
  function deployer() external view returns (address);

  /// @notice Returns whether the list is sealed.
  function isSealed() external view returns (bool);

  /// @notice Returns the keccak256 of alpha, beta, gamma, delta and ic, encoded as in EIP-197. Returns 0 for an unknown circuit.
  function verifyingKeyHash(bytes32 circuitId) external view returns (bytes32);
}
