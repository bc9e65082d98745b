// Sessions that work at any node and end half an hour after the last request. A session is written once, at login; each
// request only renews its expiry time. So a request that is in flight during a logout can't bring the session back.

import { randomUUID } from "node:crypto";

// `gramme` is what `connect` of gramme-client returns. Call this when the service starts. The bucket's time to live
// applies to all sessions written without one.
export const setUp = (gramme, ttlSeconds = 1800) => gramme.ensure("sessions", { ttlSeconds });

export const sessionsAt = (gramme) => {
  const sessions = gramme.bucket("sessions");
  return {
    async login(user) {
      const id = randomUUID(); // store this in the cookie
      await sessions.put(id, { user }, { blind: true });
      return id;
    },
    // Returns the session's data, or null if it has ended.
    resume: async (id) => ((await sessions.renew(id)) && (await sessions.get(id))) || null,
    logout: (id) => sessions.delete(id),
  };
};
