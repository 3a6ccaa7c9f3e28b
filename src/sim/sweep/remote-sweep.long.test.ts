import { testSingleFaults } from '../../testing/sweep-tests.ts';

testSingleFaults(({ remote }) => remote === 'r1');
