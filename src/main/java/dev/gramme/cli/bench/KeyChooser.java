package dev.gramme.cli.bench;

import java.math.BigInteger;
import java.util.random.RandomGenerator;

/** Chooses the key of the next request. */
sealed interface KeyChooser {
    int keys();

    /** Returns a number from 0 to {@code keys() - 1}. */
    int next(RandomGenerator random);

    /** Chooses all keys with the same probability. */
    record Uniform(int keys) implements KeyChooser {
        @Override
        public int next(RandomGenerator random) {
            return random.nextInt(keys);
        }
    }

    /**
     * Chooses few keys often: the key of rank {@code i} has a probability proportional to {@code 1 / i^theta} (Gray et
     * al. 1994, "Quickly Generating Billion-Record Synthetic Databases"). YCSB also uses 0.99 for theta. A permutation
     * spreads the ranks over the key numbers, so that popular keys are not neighbours.
     */
    final class Zipfian implements KeyChooser {
        static final double THETA = 0.99;
        private static final double GOLDEN_RATIO = 0.6180339887498949;

        private final int keys;
        private final double zetaOfKeys;
        private final double alpha = 1 / (1 - THETA);
        private final double eta;
        private final long stride;

        Zipfian(int keys) {
            this.keys = keys;
            this.zetaOfKeys = zeta(keys);
            this.eta = (1 - Math.pow(2.0 / keys, 1 - THETA)) / (1 - zeta(2) / zetaOfKeys);
            this.stride = stride(keys);
        }

        /** Finds a number that is coprime to the number of keys, so that its multiples reach every key. */
        private static long stride(int keys) {
            long stride = Math.max(1, (long) (keys * GOLDEN_RATIO));
            while (!BigInteger.valueOf(stride).gcd(BigInteger.valueOf(keys)).equals(BigInteger.ONE)) {
                stride++;
            }
            return stride;
        }

        @Override
        public int keys() {
            return keys;
        }

        private static double zeta(int n) {
            double sum = 0;
            for (int i = 1; i <= n; i++) {
                sum += 1 / Math.pow(i, THETA);
            }
            return sum;
        }

        @Override
        public int next(RandomGenerator random) {
            double u = random.nextDouble();
            double uz = u * zetaOfKeys;
            if (uz < 1) {
                return keyOf(0);
            }
            if (uz < 1 + Math.pow(0.5, THETA)) {
                return keyOf(1);
            }
            return keyOf((int) Math.min(keys - 1, keys * Math.pow(eta * u - eta + 1, alpha)));
        }

        /** Returns the key of a rank; 0 is the most popular. */
        int keyOf(int rank) {
            return (int) (rank * stride % keys);
        }
    }
}
