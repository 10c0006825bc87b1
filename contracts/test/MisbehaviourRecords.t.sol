// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {MisbehaviourRecords} from '../MisbehaviourRecords.sol';
import {IMisbehaviourRecords} from '../interfaces/IMisbehaviourRecords.sol';
import {vm} from './Cheatcodes.sol';

/// @notice Tests the list of records. The validators check the proofs, so any bytes serve as a proof here.
contract MisbehaviourRecordsTest {
  address private constant SENDER = address(1000);
  IMisbehaviourRecords.Kind private constant KIND = IMisbehaviourRecords.Kind.TwoCommits;

  MisbehaviourRecords private records;

  function setUp() public {
    records = new MisbehaviourRecords();
  }

  function record(uint64 height) private {
    vm.prank(SENDER, SENDER);
    records.record('accused', KIND, 1, height, 3, 'proof');
  }

  function testRecordsAnOffenceOnce() public {
    vm.expectEmit(address(records));
    emit IMisbehaviourRecords.MisbehaviourRecorded('accused', 1, KIND, 1, 2, 3, 'proof');
    record(2);
    bytes32 id = keccak256(abi.encode(bytes32('accused'), KIND, 1, 2, 3));
    vm.expectRevert(abi.encodeWithSelector(IMisbehaviourRecords.AlreadyRecorded.selector, id));
    record(2);
    vm.assertEq(records.count(), 1);
    vm.assertEq(records.records(0, 1)[0].proofHash, keccak256('proof'));
  }

  function testRefusesACallFromAContract() public {
    vm.expectRevert(IMisbehaviourRecords.NotATransaction.selector);
    records.record('accused', KIND, 1, 2, 3, 'proof');
  }

  function testReturnsTheRecordsInPages() public {
    for (uint64 height = 10; height < 14; height++) record(height);
    IMisbehaviourRecords.Misbehaviour[] memory page = records.records(1, 2);
    vm.assertEq(page.length, 2);
    vm.assertEq(page[0].height, 11);
    vm.assertEq(page[1].height, 12);
    vm.assertEq(records.records(3, 2).length, 1);
    vm.assertEq(records.records(5, 2).length, 0);
  }
}
