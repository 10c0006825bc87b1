// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

/// @notice A Groth16 proof on BN254, encoded as in EIP-197. `b` is [x, y], and each of its coordinates has the imaginary part first.
struct Proof {
  uint256[2] a;
  uint256[2][2] b;
  uint256[2] c;
}

/// @title The market's interface to a proof system
/// @notice Never use a proof's bytes as a unique id.
/// Anyone can turn a valid proof (A, B, C) into another valid proof, such as (-A, -B, C).
interface IProofVerifier {
  /// @notice Returns whether the proof is valid for the circuit and these public signals.
  /// @param circuitId keccak256 of the circuit's name
  function verify(bytes32 circuitId, uint256[] calldata publicSignals, Proof calldata proof) external view returns (bool);
}
