// `stock` answers an HTTP/2 call with more than the first window. `api` calls it, and then charges.
const http = require("http");
const http2 = require("http2");

const size = 300000;

function stock(request, response) {
    request.resume().on("end", () => response.end("x".repeat(size)));
}

async function api(_, response) {
    const session = http2.connect("http://127.0.0.1:5000").on("error", () => {});
    try {
        const parts = await session.request({ ":method": "POST" }).end("{}").toArray();
        if (Buffer.concat(parts).length !== size) throw new Error("the reply is cut off");
        await fetch(`${process.env.REDELIVER_SERVICE_URL}/charges`, { method: "POST", body: "{}" });
    } catch {
        response.writeHead(500);
    }
    session.close();
    response.end();
}

const server = process.argv[2] === "stock" ? http2.createServer(stock) : http.createServer(api);
server.listen(process.env.PORT, "127.0.0.1");
