// Starts the app in one file. The files of the build are elements of that page: compressed, as base64. The app asks for them with
// `fetch`, as it asks a host. `cargo xtask single` puts this script into the page, and the module `program` with it.
import start from 'program';

// Returns a function in place of `fetch`: it answers with these files, and asks the host for others. The worker gets the text of
// this function, so it uses nothing around it.
const answerWith = (files, host) => async (address, request) => {
    const name = address.toString().split(/[?#]/)[0].split('/').pop();
    if (!(name in files)) return host(address, request);
    const packed = Uint8Array.from(atob(files[name]), character => character.charCodeAt(0));
    // WebKit cannot read a blob in this worker.
    const file = new Response(packed).body.pipeThrough(new DecompressionStream('gzip'));
    return new Response(file, { headers: { 'Content-Type': name.endsWith('.wasm') ? 'application/wasm' : 'text/plain' } });
};

const { dataset } = document.currentScript;
window.trustedTypes?.createPolicy('default', { createScriptURL: address => address === dataset.worker ? address : null });

const run = async () => {
    if (!document.getElementById('end')) throw new Error('The file is incomplete. Copy or download it again.');
    if (!window.DecompressionStream) throw new Error('Your browser is too old. Use a version from 2024 or later.');
    const files = Object.fromEntries([...document.querySelectorAll('[data-file]')].map(file => [file.dataset.file, file.text]));
    window.fetch = answerWith(files, window.fetch);
    // The chunk loader calls this. Each file's gzip checksum already detects corruption.
    window.fetchModule = (/** @type {URL} */ url) => fetch(url).then(response => response.arrayBuffer());
    // The worker has no page, so it brings its program along.
    const worker = await fetch(dataset.worker).then(answer => answer.text());
    const own = JSON.stringify({ [dataset.jobs]: files[dataset.jobs] });
    dataset.worker = URL.createObjectURL(new Blob([`fetch = (${answerWith})(${own});`, worker]));
    await start({ module_or_path: fetch(dataset.program) });
};

document.addEventListener('DOMContentLoaded', () => run().catch(error => {
    const message = document.createElement('p');
    message.role = 'alert';
    message.className = 'loading';
    message.append(`HSM Dojo couldn't start from this file. ${error.message}`);
    document.getElementById('app').replaceChildren(message);
}));
