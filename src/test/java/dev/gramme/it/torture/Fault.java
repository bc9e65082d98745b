package dev.gramme.it.torture;

/**
 * One kind of fault of a campaign.
 *
 * @param happening returns when the fault is over
 */
record Fault(String name, Happening happening) {
    interface Happening {
        void happen() throws Exception;
    }
}
