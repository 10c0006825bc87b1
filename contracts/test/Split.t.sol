// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {Authorities} from '../Authorities.sol';
import {DataRecords} from '../DataRecords.sol';
import {EntityRegistry} from '../EntityRegistry.sol';
import {TradeMarket} from '../TradeMarket.sol';
import {IDataRecords} from '../interfaces/IDataRecords.sol';
import {IEntityRegistry} from '../interfaces/IEntityRegistry.sol';
import {ITradeMarket} from '../interfaces/ITradeMarket.sol';
import {vm} from './Cheatcodes.sol';
import {Majority} from './Majority.sol';
import {TradeScene} from './TradeMarket.t.sol';

/// @notice Tests the split of a PKG among authorities. The network starts with members and one dataset, and then gets new contracts.
/// One company is the sole authority until a test calls `finishSplit`.
contract SplitTest is TradeScene, Majority {
  uint256 private constant SOLE = 1;
  address private constant NEWCOMER = address(0xae);
  EntityRegistry private oldRegistry;
  DataRecords private oldRecords;

  function setUp() public override {
    super.setUp();
    record(DATASET_SALT, OWNER_KEY, ROOT);
    (oldRegistry, oldRecords) = (registry, records);
    authorities = new Authorities(accountsOf(SOLE));
    registry = new EntityRegistry(address(authorities), keccak256('parameters'), true, oldRegistry);
    records = new DataRecords(registry, oldRecords);
    trades = new TradeMarket(registry, records, verifier, proxyAccounts(), 2);
    adopt(owner);
    adopt(consumer);
  }

  /// @dev While a function with this modifier runs, the helpers of Scene.sol use the old contracts.
  modifier inOldContracts() {
    (EntityRegistry newRegistry, DataRecords newRecords) = (registry, records);
    (registry, records) = (oldRegistry, oldRecords);
    _;
    (registry, records) = (newRegistry, newRecords);
  }

  function enrolByOldKey(IEntityRegistry.Enrolment memory enrolment) private inOldContracts {
    registry.enrol(enrolment, signEnrolment(enrolment, PKG_KEY));
  }

  function recordInOld(bytes32 salt, uint256 root) private inOldContracts {
    record(salt, OWNER_KEY, root);
  }

  function enrolBy(uint256 set, IEntityRegistry.Enrolment memory enrolment) private {
    uint256[] memory keys = keysOf(set);
    bytes memory joined;
    for (uint256 i = 0; i < keys.length; i++) joined = bytes.concat(joined, signEnrolment(enrolment, keys[i]));
    registry.enrol(enrolment, joined);
  }

  function adopt(address pseudonym) private {
    address[] memory one = new address[](1);
    one[0] = pseudonym;
    registry.adopt(one);
  }

  function finishSplit() private {
    makeBy(SOLE, changeCall(1, FIVE, 0, 'file'));
  }

  function testOldEnrolmentsStayValidUntilTheyExpire() public {
    adopt(proxy);
    vm.snapshotGasLastCall('Authorities', 'adopt one pseudonym');
    finishSplit();
    vm.assertEq(keccak256(abi.encode(registry.entity(proxy))), keccak256(abi.encode(oldRegistry.entity(proxy))));
    vm.warp(START + 365 days);
    vm.assertTrue(registry.isLive(proxy, 4));
    vm.warp(START + 365 days + 1);
    vm.assertFalse(registry.isLive(proxy, 4));
  }

  function testOldPkgCannotEnrolAfterTheSplit() public {
    finishSplit();
    enrolByOldKey(enrolmentOf(NEWCOMER, 3, START + 1 days));
    vm.expectRevert(IEntityRegistry.AdoptionClosed.selector);
    adopt(NEWCOMER);
    vm.assertFalse(registry.isLive(NEWCOMER, 1));
  }

  function testOldPkgCannotReplaceKeysOrRevokeAfterTheSplit() public {
    finishSplit();
    bytes32 before = keccak256(abi.encode(registry.entity(owner)));
    enrolByOldKey(IEntityRegistry.Enrolment(owner, 'other request key', 'other message key', 31, START + 400 days, 0));
    vm.prank(pkg);
    oldRegistry.revoke(owner);
    vm.assertEq(keccak256(abi.encode(registry.entity(owner))), before);
    vm.assertTrue(registry.isLive(owner, 1));
  }

  function testLimitsEnrolmentsFromBeforeTheSplitToTwoYears() public {
    enrolByOldKey(enrolmentOf(NEWCOMER, 3, type(uint64).max));
    adopt(NEWCOMER);
    vm.assertEq(registry.entity(NEWCOMER).expiry, START + 730 days);
    vm.expectRevert(abi.encodeWithSelector(IEntityRegistry.EnrolmentTooLong.selector, START + 730 days + 1));
    enrolBy(SOLE, enrolmentOf(NEWCOMER, 3, START + 730 days + 1));
    enrolBy(SOLE, enrolmentOf(owner, 3, START + 730 days));
  }

  function testChangingTheAuthoritiesDoesNotLiftTheExpiryLimit() public {
    makeBy(SOLE, changeCall(1, SOLE, 0, 0));
    vm.expectRevert(abi.encodeWithSelector(IEntityRegistry.EnrolmentTooLong.selector, type(uint64).max));
    enrolBy(SOLE, enrolmentOf(NEWCOMER, 3, type(uint64).max));
  }

  function testAdoptionKeepsANewerEnrolmentButCopiesARevocation() public {
    enrolBy(SOLE, enrolmentOf(owner, 3, START + 400 days));
    vm.prank(pkg);
    oldRegistry.revoke(owner);
    adopt(owner);
    vm.assertEq(registry.entity(owner).roles, 3);
    vm.assertTrue(registry.entity(owner).revoked);
  }

  function testAdoptionNeverUndoesARevocation() public {
    makeBy(SOLE, callTo(address(registry), abi.encodeWithSignature('revoke(address)', proxy)));
    adopt(proxy);
    vm.assertTrue(registry.entity(proxy).revoked);
  }

  function testRefusesAnEarlierRegistryWithOtherParameters() public {
    vm.expectRevert(IEntityRegistry.ParametersInvalid.selector);
    new EntityRegistry(address(authorities), 'other', true, oldRegistry);
  }

  function testOnlyAMajorityEnrols() public {
    finishSplit();
    IEntityRegistry.Enrolment memory enrolment = enrolmentOf(NEWCOMER, 3, START + 1 days);
    vm.expectRevert(IEntityRegistry.SignatureInvalid.selector);
    enrolBy(0x03, enrolment);
    enrolBy(THREE, enrolment);
    vm.assertTrue(vm.snapshotGasLastCall('Authorities', 'enrolment by 3 of 5') < 200_000);
    vm.assertTrue(registry.isLive(NEWCOMER, 3));
  }

  function testOldDatasetCanBeSoldAndAMajorityJudgesTheSale() public {
    finishSplit();
    uint256 offerId = send(prepare(ask(plainTerms()), dataset));
    vm.prank(consumer);
    trades.buy{value: PRICE}(offerId, DESCRIBED);
    vm.expectRevert(abi.encodeWithSelector(ITradeMarket.NotAllowed.selector, pkg, authorities));
    vm.prank(pkg);
    trades.decide(offerId, true);
    makeBy(THREE, callTo(address(trades), abi.encodeCall(ITradeMarket.decide, (offerId, false))));
    vm.assertTrue(vm.snapshotGasLastCall('Authorities', 'verdict by 3 of 5') < 200_000);
    vm.assertEq(trades.balanceOf(owner), PRICE + DEPOSIT);
  }

  function testNewContractCannotShadowAnOldRecord() public {
    vm.expectRevert(abi.encodeWithSelector(IDataRecords.DatasetAlreadyRecorded.selector, dataset));
    record(DATASET_SALT, OWNER_KEY, ROOT + 1);
    vm.assertEq(records.holderOf(dataset), address(oldRecords));
    vm.assertEq(records.recordHash(dataset), oldRecords.recordHash(dataset));
  }

  function testOldContractCannotShadowANewRecord() public {
    bytes32 datasetId = datasetIdOf(owner, 'second');
    vm.assertEq(records.holderOf(datasetId), address(0));
    record('second', OWNER_KEY, ROOT);
    recordInOld('second', ROOT + 1);
    vm.assertEq(records.holderOf(datasetId), address(records));
    vm.assertEq(records.dataRecord(datasetId).datasetRoot, ROOT);
  }
}
