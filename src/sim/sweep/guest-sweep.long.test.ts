import { testSingleFaults } from '../../testing/sweep-tests.ts';

testSingleFaults(({ remote }) => remote !== undefined && remote !== 'r1');
