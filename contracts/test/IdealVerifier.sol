// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {IProofVerifier, Proof} from '../interfaces/IProofVerifier.sol';

/// @notice A fake proof system for the market's tests. A proof is valid only for the circuit and public signals that it was made for.
contract IdealVerifier is IProofVerifier {
  function prove(bytes32 circuitId, uint256[] memory publicSignals) external pure returns (Proof memory proof) {
    proof.a[0] = uint256(keccak256(abi.encode(circuitId, publicSignals)));
  }

  function verify(bytes32 circuitId, uint256[] calldata publicSignals, Proof calldata proof) external pure returns (bool) {
    return proof.a[0] == uint256(keccak256(abi.encode(circuitId, publicSignals)));
  }
}
