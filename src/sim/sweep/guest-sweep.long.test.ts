import { testSingleFaults } from '../../../test/support/clusters/sweep-tests.ts';

testSingleFaults(({ remote }) => remote !== undefined && remote !== 'r1');
