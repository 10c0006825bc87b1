// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {Groth16Verifier} from '../Groth16Verifier.sol';
import {QualityRecords} from '../QualityRecords.sol';
import {IGroth16Verifier} from '../interfaces/IGroth16Verifier.sol';
import {Bn254} from '../libraries/Bn254.sol';
import {vm} from './Cheatcodes.sol';
import {Trapdoor} from './Trapdoor.sol';

/// @notice The record of quality tests with the real verifier, whose key has known secrets.
contract QualityRecordsTest {
  uint256 private constant SUBJECT = uint256(keccak256('subject')) % Bn254.SCALAR_FIELD;
  uint256 private constant STATE = uint256(keccak256('state')) % Bn254.SCALAR_FIELD;
  address private constant OWNER = address(1000);
  address private constant STRANGER = address(1001);

  QualityRecords private records;

  function setUp() public {
    records = recordsFor('quality');
  }

  function recordsFor(string memory circuit) private returns (QualityRecords) {
    Groth16Verifier verifier = new Groth16Verifier();
    verifier.register(keccak256(bytes(circuit)), Trapdoor.keyFor(3));
    verifier.seal();
    return new QualityRecords(verifier);
  }

  function proofOf(uint256 subject, uint256 before, uint256 next) private view returns (QualityRecords.TestProof memory) {
    uint256[] memory signals = new uint256[](3);
    (signals[0], signals[1], signals[2]) = (subject, before, next);
    return QualityRecords.TestProof(subject, before, next, Trapdoor.prove(signals, 5));
  }

  function send(address sender, QualityRecords.TestProof memory proof) private {
    QualityRecords.TestProof[] memory proofs = new QualityRecords.TestProof[](1);
    proofs[0] = proof;
    vm.prank(sender);
    records.proveTests(proofs);
  }

  function refuse(address sender, QualityRecords.TestProof memory proof, bytes memory reason) private {
    vm.expectRevert(reason);
    send(sender, proof);
  }

  function outOfOrder(uint256 subject, uint256 state) private pure returns (bytes memory) {
    return abi.encodeWithSelector(QualityRecords.TestOutOfOrder.selector, subject, state);
  }

  function testRecordsASubjectOnlyWithItsLastProof() public {
    send(OWNER, proofOf(SUBJECT, 0, STATE));
    vm.assertFalse(records.isProved(SUBJECT));
    vm.assertEq(records.stateOf(OWNER, SUBJECT), STATE);

    QualityRecords.TestProof memory last = proofOf(SUBJECT, STATE, 0);
    vm.expectEmit(address(records));
    emit QualityRecords.TestProved(SUBJECT, OWNER, 0);
    send(OWNER, last);
    vm.assertTrue(records.isProved(SUBJECT));
    vm.assertFalse(records.isProved(SUBJECT + 1));
    vm.assertEq(records.stateOf(OWNER, SUBJECT), 0);
  }

  function testRefusesASkippedOrRepeatedProof() public {
    refuse(OWNER, proofOf(SUBJECT, STATE, 0), outOfOrder(SUBJECT, 0));
    send(OWNER, proofOf(SUBJECT, 0, STATE));
    refuse(OWNER, proofOf(SUBJECT, 0, STATE), outOfOrder(SUBJECT, STATE));
    refuse(OWNER, proofOf(SUBJECT, STATE + 1, 0), outOfOrder(SUBJECT, STATE));
  }

  function testKeepsTheChainsOfSendersAndSubjectsApart() public {
    send(OWNER, proofOf(SUBJECT, 0, STATE));
    refuse(STRANGER, proofOf(SUBJECT, STATE, 0), outOfOrder(SUBJECT, 0));
    refuse(OWNER, proofOf(SUBJECT + 1, STATE, 0), outOfOrder(SUBJECT + 1, 0));
    send(STRANGER, proofOf(SUBJECT, 0, STATE + 1));
    vm.assertEq(records.stateOf(OWNER, SUBJECT), STATE);
  }

  function testKeepsASubjectProvedWhenANewChainBegins() public {
    send(OWNER, proofOf(SUBJECT, 0, 0));
    vm.snapshotGasLastCall('QualityRecords', 'proveTests of one proof');
    send(OWNER, proofOf(SUBJECT, 0, STATE));
    vm.assertTrue(records.isProved(SUBJECT));
  }

  function testRefusesAProofOfOtherSignals() public {
    bytes memory invalid = abi.encodeWithSelector(QualityRecords.ProofInvalid.selector);
    QualityRecords.TestProof memory proof = proofOf(SUBJECT, 0, 0);
    proof.subject = SUBJECT + 1;
    refuse(OWNER, proof, invalid);

    proof = proofOf(SUBJECT, 0, STATE);
    proof.next = 0;
    refuse(OWNER, proof, invalid);

    proof = proofOf(SUBJECT, STATE, 0);
    proof.before = 0;
    refuse(OWNER, proof, invalid);
  }

  function testRefusesASubjectOutsideTheField() public {
    QualityRecords.TestProof memory proof = proofOf(SUBJECT, 0, 0);
    proof.subject += Bn254.SCALAR_FIELD;
    refuse(OWNER, proof, abi.encodeWithSelector(IGroth16Verifier.PublicSignalOutOfField.selector, 0));
  }

  function testUsesOnlyTheKeyOfTheCircuitQuality() public {
    records = recordsFor('readings');
    refuse(OWNER, proofOf(SUBJECT, 0, 0), abi.encodeWithSelector(IGroth16Verifier.UnknownCircuit.selector, keccak256('quality')));
  }

  function testVerifiesAWholeChainInOneCall() public {
    QualityRecords.TestProof[] memory proofs = new QualityRecords.TestProof[](6);
    for (uint256 i = 0; i < 6; i++) proofs[i] = proofOf(SUBJECT, i == 0 ? 0 : STATE + i, i == 5 ? 0 : STATE + i + 1);
    records.proveTests(proofs);
    vm.snapshotGasLastCall('QualityRecords', 'proveTests of 6 proofs');
    vm.assertTrue(records.isProved(SUBJECT));
  }
}
