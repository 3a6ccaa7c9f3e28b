import { testSingleFaults } from '../../../test/support/clusters/sweep-tests.ts';

testSingleFaults(({ remote }) => remote === 'r1');
