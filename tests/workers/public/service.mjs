// The call of the HTTP stub that the Node workers in this folder share.
import {setTimeout as sleep} from "node:timers/promises";

async function tryToCharge(order) {
    try {
        const request = {method: "POST", headers: {"Idempotency-Key": order}, body: order};
        const response = await fetch(`${process.env.REDELIVER_SERVICE_URL}/charges`, request);
        await response.arrayBuffer();
        return response.ok;
    } catch {
        return false;
    }
}

export async function charge(order) {
    while (!(await tryToCharge(order))) await sleep(500);
}
