// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {IProofVerifier, Proof} from './interfaces/IProofVerifier.sol';
import {Traceable} from './libraries/Traceable.sol';

/// @title The record of proved quality tests
/// @notice A "subject" is the hash of a column's summary and one quality test. A chain of proofs shows that the column passes the test.
/// The contract holds no money and has no owner. A subject that is recorded as proved stays proved, for every buyer.
contract QualityRecords is Traceable {
  /// @notice A proof of the `quality` circuit for one part of a column. A "state" is a hash that links each proof to the next.
  struct TestProof {
    uint256 subject;
    uint256 before; // the state after the sender's previous proof, or 0 for the first proof
    uint256 next; // the state after this proof, or 0 for the last proof
    Proof proof;
  }

  bytes32 private constant QUALITY_CIRCUIT = keccak256('quality');

  IProofVerifier public immutable verifier;
  /// @notice Whether a whole chain of proofs was verified for the subject.
  mapping(uint256 subject => bool) public isProved;
  /// @notice The state from which the prover's next proof for the subject must start.
  mapping(address prover => mapping(uint256 subject => uint256)) public stateOf;

  /// @notice One proof was verified. The subject is proved if `next` is 0.
  event TestProved(uint256 indexed subject, address indexed prover, uint256 next);

  /// @notice The proof is not valid for this subject and these states.
  error ProofInvalid();
  /// @notice The sender's next proof for this subject must start from `state`.
  error TestOutOfOrder(uint256 subject, uint256 state);

  constructor(IProofVerifier verifier_) {
    verifier = verifier_;
  }

  /// @notice Verifies proofs of quality tests in order. Anyone may call this.
  /// Progress is stored per sender, so nobody can disturb another sender's chain of proofs.
  function proveTests(TestProof[] calldata proofs) external {
    mapping(uint256 subject => uint256) storage states = stateOf[msg.sender];
    uint256[] memory signals = new uint256[](3);
    for (uint256 i = 0; i < proofs.length; i++) {
      (uint256 subject, uint256 next) = (proofs[i].subject, proofs[i].next);
      uint256 state = states[subject];
      if (proofs[i].before != state) revert TestOutOfOrder(subject, state);
      (signals[0], signals[1], signals[2]) = (subject, state, next);
      if (!verifier.verify(QUALITY_CIRCUIT, signals, proofs[i].proof)) revert ProofInvalid();
      states[subject] = next;
      if (next == 0) isProved[subject] = true;
      emit TestProved(subject, msg.sender, next);
    }
  }
}
