// The orders of each customer, newest first. They are records beneath the customer's key, so a page of them is one
// request. The sort key begins with the time in UTC, which sorts as bytes do, and ends with the order's id.
// An index finds the orders of all customers in a city, by the day on which they are due.

const headers = { "Content-Type": "application/json" };

async function checked(request) {
  const answer = await request;
  if (!answer.ok) throw new Error(await answer.text());
  return answer;
}

// Call this once, when you set up the service. An order that is placed twice replaces itself.
export const setUpOrders = (node) =>
  checked(
    fetch(`${node}/v1/buckets/orders`, {
      method: "PUT",
      headers,
      body: JSON.stringify({
        records: true,
        conflictPolicy: "last-write-wins",
        indexes: { due: ["/address/city", "/due"] },
      }),
    }),
  );

// A page may be short or empty. Only a missing link means the end.
async function* orders(node, firstPage) {
  for (let next = firstPage; next; ) {
    const page = await (await checked(fetch(next))).json();
    for (const record of page.keys) yield JSON.parse(record.siblings[0].text);
    next = page.next && new URL(page.next, node);
  }
}

// Yields the orders to a city that are due before a day such as "2026-02-01", the most urgent first.
export const dueIn = (node, city, before) =>
  orders(node, `${node}/v1/kv/orders?${new URLSearchParams({ index: "due", equals: city, to: before, values: true })}`);

// `node` is the address of any node, such as http://127.0.0.1:8081
export const ordersOf = (node, customer) => {
  const url = `${node}/v1/kv/orders/${encodeURIComponent(customer)}/`;
  return {
    // `order` has an `id`, and `time` is a Date.
    place: (order, time) =>
      checked(
        fetch(url + encodeURIComponent(`${time.toISOString()}_${order.id}`), {
          method: "PUT",
          headers,
          body: JSON.stringify(order),
        }),
      ),
    // Yields the orders from the Date `from` on and before the Date `to`, and asks for each page when it is needed.
    async *newestFirst({ from, to, pageSize = 20 } = {}) {
      const query = new URLSearchParams({ reverse: true, values: true, limit: pageSize });
      if (from) query.set("from", from.toISOString());
      if (to) query.set("to", to.toISOString());
      yield* orders(node, `${url}?${query}`);
    },
    // The cluster deletes them in the background. Returns the address that shows the progress.
    async forgetBefore(time) {
      const answer = await checked(fetch(`${url}?to=${time.toISOString()}`, { method: "DELETE" }));
      return new URL((await answer.json()).link, node);
    },
  };
};
