// Keeps one complete version of the app for offline use. `cargo xtask offline` writes VERSION and FILES before this text:
// the digest of the whole build, and each file's address with its type and its digest.
//
// A version is one cache, which is filled whole or not at all. Only its digest says that a file is the right one: it is compared
// when the file arrives, and again each time it is used. What is missing or damaged is fetched anew. So this worker answers with the
// right file, or lets the host answer, as if there were no worker. A new version waits until no page of the old one is open any
// more, or until a page says that it may come.

// Caches belong to a whole origin, on which there may be other apps, or this one again below another path.
const OURS = `hsm-dojo ${registration.scope} `;
const CACHE = OURS + VERSION;

// Milliseconds in which another worker of this app answers.
const ANSWER = 3000;

const absolute = file => new URL(file, registration.scope).href;
const HOME = absolute('./');
const files = new Map(FILES.map(([file, type, digest]) => [absolute(file), { type, digest }]));

class NotTheFile extends Error {}

// Returns the answer, if it is the file. Its body is in memory then, and no stream keeps this worker busy.
const checked = async (answer, { type, digest }) => {
    const bytes = await answer.arrayBuffer();
    const found = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
    if (btoa(String.fromCharCode(...found)) !== digest) return null;
    // The host may give no type or a wrong one, and may forbid to store the answer. The bytes are decoded already.
    const headers = new Headers(answer.headers);
    headers.set('Content-Type', type);
    for (const name of ['Vary', 'Content-Encoding', 'Content-Length']) headers.delete(name);
    return new Response(bytes, { headers });
};

// Fetches a file from the host itself, because the browser's HTTP cache may have another version of it. A redirect leads to
// something else, such as a page to sign in.
const receive = async (address, file) => {
    const answer = await fetch(address, { cache: 'reload', redirect: 'error' });
    const right = await checked(answer, file);
    if (right) return right;
    const why = `the server's response for ${address} (HTTP ${answer.status}) doesn't match this version of HSM Dojo`;
    throw answer.status < 500 ? new NotTheFile(why) : new Error(why);
};

// Many hosts redirect one of the two names of the page to the other.
const download = (address, file) => address === HOME
    ? receive(address, file).catch(() => receive(absolute('index.html'), file))
    : receive(address, file);

// Returns a file from the cache, where it is whole. Otherwise it comes from the host, and replaces what was there.
const load = async address => {
    const [cache, file] = [await caches.open(CACHE), files.get(address)];
    const stored = await cache.match(address);
    const whole = stored && await checked(stored, file);
    if (whole) return whole;
    const answer = await download(address, file);
    await cache.put(address, answer.clone());
    return answer;
};

// Ends only when every file is there or has failed, so that nothing is stored after a failure.
const fill = async () => {
    const failed = (await Promise.allSettled([...files.keys()].map(load))).find(file => file.status === 'rejected');
    if (failed) throw failed.reason;
};

const answer = async (address, request) => {
    try {
        return await load(address);
    } catch (error) {
        // The host has another version now. Without this file a page of this one never starts again, so the next page comes from
        // the host.
        if (error instanceof NotTheFile && /\.(js|css|wasm)$/.test(address)) await (await caches.open(CACHE)).delete(HOME);
        return fetch(request);
    }
};

// The address that a request means: the page has several names, and the host ignores its query.
const asked = request => {
    const url = new URL(request.url);
    url.hash = url.search = '';
    return url.href === absolute('index.html') ? HOME : url.href;
};

// Says to every page why the app does not work offline, unless an earlier version does.
const complain = async error => {
    if (registration.active) return;
    for (const page of await clients.matchAll({ includeUncontrolled: true })) page.postMessage(error.message);
};

const install = async () => {
    // If going back to the running version fails, that version must stay.
    const isNew = !await caches.has(CACHE);
    try {
        await fill();
    } catch (error) {
        if (isNew) await caches.delete(CACHE);
        await complain(error);
        throw error;
    }
    if (registration.active && !await isOurs(registration.active)) await skipWaiting();
};

// A host may have sent the worker of another app. It gives way at once.
const isOurs = worker => new Promise(resolve => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => resolve(true);
    worker.postMessage('name', [port2]);
    setTimeout(resolve, ANSWER, false);
});

const clear = async () => {
    const names = (await caches.keys()).filter(name => name.startsWith(OURS) && name !== CACHE);
    await Promise.all(names.map(name => caches.delete(name)));
};

addEventListener('fetch', event => {
    const address = asked(event.request);
    if (event.request.method === 'GET' && files.has(address)) event.respondWith(answer(address, event.request));
});

addEventListener('message', event => {
    if (event.data === 'name') event.ports[0].postMessage('hsm-dojo');
    if (event.data === 'update') skipWaiting();
    // A page has started, so there is time to look for what is missing. Offline, it stays so. The event does not wait for it,
    // because browsers put off a new version while an event of this one lasts.
    if (event.data === 'repair') fill().catch(() => {});
});

addEventListener('install', event => event.waitUntil(install()));

// Pages that were loaded before there was a worker are taken over too, so that the next version waits for them.
addEventListener('activate', event => event.waitUntil(clear().then(() => clients.claim())));

// The app takes a worker without this last line for another one, or for a part of this one.
// hsm-dojo
