// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {Authorities} from '../Authorities.sol';
import {IAuthorities} from '../interfaces/IAuthorities.sol';
import {vm} from './Cheatcodes.sol';
import {Majority} from './Majority.sol';

address constant PAYEE = address(0xfee);

contract AuthoritiesTest is Majority {
  uint256 private constant CURVE_ORDER = 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141;
  IAuthorities.Call private payment;

  function setUp() public {
    authorities = new Authorities(accountsOf(FIVE));
    vm.deal(address(authorities), 10 ether);
    payment = IAuthorities.Call(PAYEE, 1 ether, '', uint64(block.timestamp) + 1 days);
  }

  /// @dev When this contract receives the payment, it re-enters `make` to collect the same payment again.
  receive() external payable {
    tryMake(payment, signedBy(THREE, payment));
  }

  function refuse(IAuthorities.Call memory made, bytes[] memory signatures, bytes memory reason) private {
    vm.expectRevert(reason);
    authorities.make(made, signatures);
  }

  function refuse(IAuthorities.Call memory made, bytes memory reason) private {
    refuse(made, signedBy(THREE, made), reason);
  }

  function refuseSigner(bytes[] memory signatures, uint256 index) private {
    refuse(payment, signatures, abi.encodeWithSelector(IAuthorities.SignerInvalid.selector, index));
    vm.assertFalse(isValid(signatures));
  }

  function isValid(bytes[] memory signatures) private view returns (bool) {
    bytes memory joined;
    for (uint256 i = 0; i < signatures.length; i++) joined = bytes.concat(joined, signatures[i]);
    return authorities.isValidSignature(digestOf(payment), joined) == 0x1626ba7e;
  }

  function nameCall(bytes32 previousFile, bytes32 file) private view returns (IAuthorities.Call memory) {
    return callTo(address(authorities), abi.encodeCall(IAuthorities.name, (previousFile, file)));
  }

  function testRunsACallOnceEvenIfAnotherMajoritySigns() public {
    vm.assertFalse(authorities.isMade(payment));
    makeBy(THREE, payment);
    vm.assertTrue(authorities.isMade(payment));
    refuse(payment, signedBy(THREE << 2, payment), abi.encodeWithSelector(IAuthorities.AlreadyMade.selector, digestOf(payment)));
    vm.assertEq(PAYEE.balance, 1 ether);
  }

  function testPaysAReenteringPayeeOnce() public {
    payment.target = address(this);
    makeBy(THREE, payment);
    vm.assertEq(address(authorities).balance, 9 ether);
  }

  function testAFailedCallCanBeSentAgain() public {
    payment.value = 11 ether;
    vm.assertFalse(tryMake(payment, signedBy(THREE, payment)));
    (bool funded, ) = address(authorities).call{value: 1 ether}('');
    vm.assertTrue(funded);
    makeBy(THREE, payment);
    vm.assertEq(PAYEE.balance, 11 ether);
  }

  function testAcceptsACallUntilItsLastSecond() public {
    vm.warp(payment.until + 1);
    refuse(payment, abi.encodeWithSelector(IAuthorities.TooLate.selector, payment.until));
    vm.warp(payment.until);
    makeBy(THREE, payment);
  }

  function testNeedsAMajorityForEveryNumberOfAuthorities() public {
    for (uint256 size = 1; size <= 15; size++) {
      authorities = new Authorities(accountsOf(2 ** size - 1));
      bytes[] memory half = signedBy(2 ** (size / 2) - 1, payment);
      refuse(payment, half, abi.encodeWithSelector(IAuthorities.TooFewSignatures.selector, size / 2, size / 2 + 1));
      vm.assertFalse(isValid(half));
      vm.assertTrue(isValid(signedBy(2 ** (size / 2 + 1) - 1, payment)));
    }
  }

  function testFuzzAcceptsOnlyMajorities(uint8 choice) public {
    bytes[] memory signatures = signedBy(choice % 64, payment);
    vm.assertTrue(isValid(signatures) == isMajority(choice % 64, FIVE));
    vm.assertTrue(tryMake(payment, signatures) == isMajority(choice % 64, FIVE));
  }

  function testFuzzRefusesAFlippedBit(uint8 index, uint16 bit) public {
    bytes[] memory signatures = signedBy(THREE, payment);
    signatures[index % 3][(bit / 8) % 65] ^= bytes1(uint8(1) << (bit % 8));
    refuseSigner(signatures, index % 3);
  }

  function testRefusesRepeatedAndUnsortedSigners() public {
    bytes[] memory signatures = signedBy(THREE, payment);
    (signatures[1], signatures[2]) = (signatures[2], signatures[1]);
    refuseSigner(signatures, 2);
    signatures[1] = signatures[0];
    refuseSigner(signatures, 1);
  }

  function testRefusesOtherEncodingsOfASignature() public {
    bytes[] memory signatures = signedBy(THREE, payment);
    bytes memory last = signatures[2];
    (bytes32 r, uint256 s) = abi.decode(last, (bytes32, uint256));
    signatures[2] = abi.encodePacked(r, CURVE_ORDER - s, 55 - uint8(last[64]));
    refuseSigner(signatures, 2);
    signatures[2] = bytes.concat(last, hex'00');
    refuseSigner(signatures, 2);
  }

  function testFuzzBindsSignaturesToCallChainAndContract(uint8 choice) public {
    bytes[] memory signatures = signedBy(THREE, payment);
    if (choice % 6 == 0) payment.target = address(this);
    if (choice % 6 == 1) payment.value += 1;
    if (choice % 6 == 2) payment.data = hex'00';
    if (choice % 6 == 3) payment.until += 1;
    if (choice % 6 == 4) vm.chainId(block.chainid + 1);
    if (choice % 6 == 5) authorities = new Authorities(accountsOf(FIVE));
    refuseSigner(signatures, 0);
  }

  function testReplacesAuthoritiesSharesAndNetworkFileTogether() public {
    makeBy(THREE, changeCall(1, THREE << 4, 0, 'file'));
    vm.snapshotGasLastCall('Authorities', 'change from 5 to 3 authorities');
    (uint64 changes, address[] memory accounts, uint256 threshold, bytes memory shares, bytes32 file) = authorities.state();
    vm.assertEq(changes, 1);
    vm.assertEq(keccak256(abi.encode(accounts)), keccak256(abi.encode(accountsOf(THREE << 4))));
    vm.assertEq(threshold, 2);
    vm.assertEq(shares.length, 192 + 3 * 240);
    vm.assertEq(file, 'file');
  }

  function testEmitsEvents() public {
    IAuthorities.Call memory made = changeCall(1, THREE, 0, 'file');
    bytes[] memory signatures = signedBy(THREE, made);
    (bytes32 digest, address[] memory accounts) = (digestOf(made), accountsOf(THREE));
    vm.expectEmit(address(authorities));
    emit IAuthorities.Made(digest, address(authorities));
    vm.expectEmit(address(authorities));
    emit IAuthorities.Named('file');
    vm.expectEmit(address(authorities));
    emit IAuthorities.Changed(1, accounts);
    authorities.make(made, signatures);
  }

  function testRefusesSignaturesOfAnAuthorityThatLeft() public {
    makeBy(THREE, changeCall(1, 0xfffe, 0, 0));
    vm.snapshotGasLastCall('Authorities', 'change from 5 to 15 authorities');
    refuseSigner(signedBy(0xff, payment), 0);
    makeBy(0xff << 1, payment);
  }

  function testAcceptsEachChangeNumberOnlyOnce() public {
    refuse(changeCall(2, FIVE, 0, 0), abi.encodeWithSelector(IAuthorities.ChangeOutOfOrder.selector, 2, 1));
    makeBy(THREE, changeCall(1, FIVE, 0, 0));
    refuse(changeCall(1, THREE, 0, 0), abi.encodeWithSelector(IAuthorities.ChangeOutOfOrder.selector, 1, 2));
  }

  function testRefusesInvalidLists() public {
    bytes memory invalid = abi.encodeWithSelector(IAuthorities.AccountsInvalid.selector);
    refuse(changeCall(1, 0, 0, 0), invalid);
    refuse(changeCall(1, 0xffff, 0, 0), invalid);
    address[] memory accounts = accountsOf(THREE);
    for (uint256 i = 0; i < 2; i++) {
      accounts[2] = [accounts[0], address(0)][i];
      refuse(callTo(address(authorities), abi.encodeCall(IAuthorities.change, (1, accounts, '', 0, 0))), invalid);
    }
  }

  function testReplacingTheNetworkFileNeedsTheCurrentHash() public {
    makeBy(THREE, nameCall(0, 'first'));
    bytes memory outdated = abi.encodeWithSelector(IAuthorities.FileOutdated.selector, bytes32('first'));
    refuse(nameCall(0, 'second'), outdated);
    refuse(changeCall(1, FIVE, 0, 0), outdated);
    refuse(nameCall('first', 0), abi.encodeWithSelector(IAuthorities.FileMissing.selector));
    makeBy(THREE, nameCall('first', 'second'));
    vm.assertEq(authorities.networkFile(), 'second');
  }

  function testStoresAnOrderWhereValidatorsReadIt() public {
    makeBy(THREE, callTo(address(authorities), abi.encodeCall(IAuthorities.order, ('validators'))));
    vm.assertEq(vm.load(address(authorities), keccak256('vouchsafe.validators.order')), keccak256('validators'));
  }

  function testChangingTheAuthoritiesCancelsAnUnsentValidatorOrder() public {
    makeBy(THREE, callTo(address(authorities), abi.encodeCall(IAuthorities.order, ('validators'))));
    makeBy(THREE, changeCall(1, FIVE << 3, 0, 0));
    vm.assertEq(vm.load(address(authorities), keccak256('vouchsafe.validators.order')), bytes32(0));
  }

  function testACallThatRanOutOfGasCanBeSentAgain() public {
    IAuthorities.Call memory made = changeCall(1, THREE, 0, 'file');
    bytes memory data = abi.encodeCall(IAuthorities.make, (made, signedBy(THREE, made)));
    for (uint256 limit = 20_000; authorities.changes() == 0; limit += 10_000) {
      (bool ran, ) = address(authorities).call{gas: limit}(data);
      vm.assertTrue(ran == authorities.isMade(made) && ran == (authorities.changes() == 1));
    }
  }

  function testRefusesDirectCallsFromAnAuthority() public {
    address caller = accountsOf(1)[0];
    bytes[3] memory calls = [changeCall(1, 1, 0, 0).data, nameCall(0, 'file').data, abi.encodeCall(IAuthorities.order, (''))];
    for (uint256 i = 0; i < calls.length; i++) {
      vm.prank(caller);
      (, bytes memory reason) = address(authorities).call(calls[i]);
      vm.assertEq(keccak256(reason), keccak256(abi.encodeWithSelector(IAuthorities.NotSelf.selector, caller)));
    }
  }
}

/// @notice Makes random payments and random changes to the list of authorities, and compares each outcome with the expected outcome.
/// The authorities are drawn from five companies.
contract AuthoritiesWalker is Majority {
  uint256 private members = THREE;
  uint256 private formerMembers = THREE;
  uint64 private changes;
  /// @dev Payment i is worth 2^i wei, so bit i of this sum shows whether payment i ran.
  uint256 public paid;

  constructor() {
    authorities = new Authorities(accountsOf(members));
    vm.deal(address(authorities), 1 ether);
  }

  function pay(uint8 choice, uint8 number, bool isLate) external {
    uint256 signers = signersOf(choice);
    IAuthorities.Call memory made = IAuthorities.Call(PAYEE, 1 << (number % 32), '', isLate ? 0 : type(uint64).max);
    bool expected = isMajority(signers, members) && !isLate && paid & made.value == 0;
    vm.assertTrue(tryMake(made, signedBy(signers, made)) == expected, 'the payment differs from the model');
    if (expected) paid += made.value;
  }

  function change(uint8 choice, uint8 next, bool isStale) external {
    uint256 signers = signersOf(choice);
    bytes memory data = abi.encodeCall(IAuthorities.change, (isStale ? changes : changes + 1, accountsOf(next & FIVE), '', 0, 0));
    IAuthorities.Call memory made = callTo(address(authorities), data);
    bool expected = isMajority(signers, members) && !isStale && next & FIVE != 0;
    vm.assertTrue(tryMake(made, signedBy(signers, made)) == expected, 'the change differs from the model');
    if (expected) (formerMembers, members, changes) = (members, next & FIVE, changes + 1);
  }

  function check() external view {
    vm.assertEq(PAYEE.balance, paid);
    vm.assertEq(authorities.changes(), changes);
    vm.assertEq(keccak256(abi.encode(authorities.accounts())), keccak256(abi.encode(accountsOf(members))));
  }

  function signersOf(uint8 choice) private view returns (uint256) {
    return [members, formerMembers, (choice >> 2) & members, (choice >> 2) & FIVE][choice % 4];
  }
}

contract AuthoritiesInvariantTest {
  AuthoritiesWalker private walker;

  function setUp() public {
    walker = new AuthoritiesWalker();
  }

  function targetContracts() external view returns (address[] memory targets) {
    targets = new address[](1);
    targets[0] = address(walker);
  }

  function invariantOnlyTheCurrentMajorityActs() public view {
    walker.check();
  }

  function afterInvariant() public view {
    vm.assertTrue(walker.paid() > 0, 'no payment ran');
  }
}
