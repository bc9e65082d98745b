package dev.gramme.protocol.strong.model;

import java.util.HashMap;
import java.util.Map;

/**
 * A request that a node carries out.
 *
 * @param phase of the node when the request began
 * @param before the latest version that a client had seen by then
 * @param answers to the current step, by owner. They may still be on their way: the node goes on with any majority of
 *     them, at any later time.
 */
record Request(Operation operation, Phase phase, Version before, Message.Ask ask, Map<Integer, Slot> answers) {
    Request asking(Message.Ask next) {
        return new Request(operation, phase, before, next, Map.of());
    }

    Request withAnswer(int owner, Slot slot) {
        Map<Integer, Slot> more = new HashMap<>(answers);
        more.put(owner, slot);
        return new Request(operation, phase, before, ask, more);
    }

    int answered() {
        int owners = 0;
        for (int owner : answers.keySet()) {
            owners |= Rings.only(owner);
        }
        return owners;
    }
}
