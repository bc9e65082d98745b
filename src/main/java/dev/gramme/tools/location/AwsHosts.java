package dev.gramme.tools.location;

import java.util.Arrays;

/**
 * Chooses Amazon's host of a service, by the endpoint rules of AWS's SDKs.
 *
 * @param isFips whether the host must use cryptography that is validated under FIPS 140
 * @param isDualStack whether the host must also have an IPv6 address
 */
record AwsHosts(String region, boolean isFips, boolean isDualStack) {
    static final String STREAMS = "streams.dynamodb";

    /** A group of regions with its own accounts and domains. */
    enum Partition {
        CHINA("cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"),
        EUROPEAN_SOVEREIGN("eusc-", "amazonaws.eu", "api.amazonwebservices.eu"),
        GOV_CLOUD("us-gov-", "amazonaws.com", "api.aws"),
        ISO("us-iso-", "c2s.ic.gov", "api.aws.ic.gov"),
        ISO_B("us-isob-", "sc2s.sgov.gov", "api.aws.scloud"),
        ISO_E("eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"),
        ISO_F("us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"),
        COMMERCIAL("", "amazonaws.com", "api.aws");

        private final String prefix;
        private final String domain;
        private final String dualStackDomain;

        Partition(String prefix, String domain, String dualStackDomain) {
            this.prefix = prefix;
            this.domain = domain;
            this.dualStackDomain = dualStackDomain;
        }

        static Partition of(String region) {
            return Arrays.stream(values())
                    .filter(partition -> region.startsWith(partition.prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** @param service {@code s3}, {@code sts}, {@code dynamodb} or {@link #STREAMS} */
    String of(String service) {
        Partition partition = Partition.of(region);
        String fips = isFips ? "-fips" : "";
        if (service.equals("s3")) {
            return service + fips + (isDualStack ? ".dualstack." : ".") + region + "." + partition.domain;
        }
        if (isDualStack) {
            return service.replace('.', '-') + fips + "." + region + "." + partition.dualStackDomain;
        }
        // In GovCloud, the usual hosts of these services are the validated ones.
        return service + (partition == Partition.GOV_CLOUD ? "" : fips) + "." + region + "." + partition.domain;
    }
}
