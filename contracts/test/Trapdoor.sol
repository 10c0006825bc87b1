// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity 0.8.37;

import {IGroth16Verifier} from '../interfaces/IGroth16Verifier.sol';
import {Proof} from '../interfaces/IProofVerifier.sol';
import {Bn254} from '../libraries/Bn254.sol';
import {vm} from './Cheatcodes.sol';

/// @notice Verifying keys whose secrets are known. Tests use the secrets to forge a valid proof of any statement.
library Trapdoor {
  function keyFor(uint256 signalCount) internal view returns (IGroth16Verifier.VerifyingKey memory key) {
    key.alpha = multiple(2);
    key.beta = [
      [
        14583779054894525174450323658765874724019480979794335525732096752006891875705,
        18029695676650738226693292988307914797657423701064905010927197838374790804409
      ],
      [
        11474861747383700316476719153975578001603231366361248090558603872215261634898,
        2140229616977736810657479771656733941598412651537078903776637920509952744750
      ]
    ];
    key.gamma = [
      [
        7273165102799931111715871471550377909735733521218303035754523677688038059653,
        2725019753478801796453339367788033689375851816420509565303521482350756874229
      ],
      [
        957874124722006818841961785324909313781880061366718538693995380805373202866,
        2512659008974376214222774206987427162027254181373325676825515531566330959255
      ]
    ];
    key.delta = [
      [
        4540444681147253467785307942530223364530218361853237193970751657229138047649,
        20954117799226682825035885491234530437475518021362091509513177301640194298072
      ],
      [
        11631839690097995216017572651900167465857396346217730511548857041925508482915,
        21508930868448350162258892668132814424284302804699005394342512102884055673846
      ]
    ];
    key.ic = new uint256[2][](signalCount + 1);
    for (uint256 i = 0; i <= signalCount; i++) key.ic[i] = multiple(i + 1);
  }

  function prove(uint256[] memory signals, uint256 a) internal view returns (Proof memory proof) {
    a = 1 + (a % (Bn254.SCALAR_FIELD - 1));
    uint256 sum = 1;
    for (uint256 i = 0; i < signals.length; i++) sum = addmod(sum, mulmod(signals[i], i + 2, Bn254.SCALAR_FIELD), Bn254.SCALAR_FIELD);
    uint256 rest = addmod(mulmod(7, a, Bn254.SCALAR_FIELD), Bn254.SCALAR_FIELD - 4, Bn254.SCALAR_FIELD);
    rest = addmod(rest, Bn254.SCALAR_FIELD - mulmod(3, sum, Bn254.SCALAR_FIELD), Bn254.SCALAR_FIELD);
    // Divide by 5 modulo r.
    uint256 fifth = mulmod(rest, (2 * Bn254.SCALAR_FIELD + 1) / 5, Bn254.SCALAR_FIELD);
    proof.a = multiple(a);
    proof.b = [
      [
        18551411094430470096460536606940536822990217226529861227533666875800903099477,
        15512671280233143720612069991584289591749188907863576513414377951116606878472
      ],
      [
        1711576522631428957817575436337311654689480489843856945284031697403898093784,
        13376798835316611669264291046140500151806347092962367781523498857425536295743
      ]
    ];
    proof.c = multiple(fifth);
  }

  function multiple(uint256 scalar) internal view returns (uint256[2] memory point) {
    (bool done, bytes memory output) = address(7).staticcall(abi.encode(1, 2, scalar));
    vm.assertTrue(done);
    point = abi.decode(output, (uint256[2]));
  }
}
