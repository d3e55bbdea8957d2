// Starts the app. Where that fails or takes long, this script says why, and offers what the browser keeps as a file.
//
// It is part of the page, before everything that may be missing, damaged or late. Its own element names the program, and the
// element before it is the module that starts the program. The app finds its worker there, too.
(() => {
    const script = document.currentScript;
    const glue = script.previousElementSibling;
    const { program, integrity, worker, offline } = script.dataset;
    const styles = () => [...document.querySelectorAll('link[rel=stylesheet]')];
    let isStarted = false;
    let hasStyles = false;
    let message;

    /** @typedef {{ file: Blob, integrity: string }} Download */

    /**
     * Checks a module's hash and compiles it. A worker runs this function's source, so it can't use outer variables.
     *
     * @param {Download} download
     * @returns {Promise<WebAssembly.Module>}
     */
    const compile = async ({ file, integrity }) => {
        const bytes = await file.arrayBuffer();
        const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', bytes));
        if (`sha256-${btoa(String.fromCharCode(...digest))}` !== integrity) {
            throw new Error('A WebAssembly module failed its integrity check.');
        }
        return WebAssembly.compile(bytes);
    };

    /** @type {string | undefined} */
    let compilerUrl;

    /**
     * @param {Download} download
     * @returns {Promise<WebAssembly.Module>}
     */
    const compileInWorker = async download => {
        const source = `onmessage = ({ data }) => (${compile})(data).then(postMessage).catch(() => postMessage(null));`;
        compilerUrl ??= URL.createObjectURL(new Blob([source], { type: 'text/javascript' }));
        const compiler = new Worker(compilerUrl);
        return new Promise((resolve, reject) => {
            compiler.onmessage = ({ data }) => data ? resolve(data) : reject();
            compiler.onmessageerror = reject;
            compiler.onerror = reject;
            compiler.postMessage(download);
        }).finally(() => compiler.terminate());
    };

    // For a smaller module, starting a worker takes longer than the work it would do.
    const WORKER_MIN_BYTES = 1_000_000;

    /**
     * Downloads, verifies, and compiles a module. The chunk loader uses this too (see xtask/src/seal/chunks.rs).
     *
     * The `integrity` option of `fetch` hashes on the main thread, so a large module would briefly freeze the page.
     *
     * @param {string | URL} url
     * @param {{ integrity?: string, signal?: AbortSignal }} options
     * @returns {Promise<WebAssembly.Module>}
     */
    window.fetchModule = async (url, { integrity, signal }) => {
        // A development build has no hashes, and a page served over plain HTTP has no Web Crypto.
        if (!integrity || !crypto.subtle) {
            const response = await fetch(url, { integrity, signal });
            return WebAssembly.compile(await response.arrayBuffer());
        }
        const response = await fetch(url, { signal });
        const download = { file: await response.blob(), integrity };
        if (download.file.size < WORKER_MIN_BYTES) return compile(download);
        // The host's own security policy may block the worker.
        return compileInWorker(download).catch(() => compile(download));
    };

    // The app starts three scripts by URL: the service worker, the cryptography worker, and the compiler.
    const isOurs = address => [offline, worker, compilerUrl].includes(address);
    window.trustedTypes?.createPolicy('default', { createScriptURL: address => isOurs(address) ? address : null });

    // index.html has static previews of two pages. The style sheet shows one of them or a loading message.
    const previews = { '': 'home', '#/': 'home', '#/lesson/activate-linux': 'lesson' };
    const preview = () => location.search ? undefined : previews[location.hash];
    const showStart = () => {
        const { dataset } = document.documentElement;
        if (preview()) dataset.start = preview();
        else delete dataset.start;
    };
    showStart();
    addEventListener('hashchange', showStart);

    // On a slow connection, the program would compete with the style sheet and delay the text. A hidden page is never painted.
    const firstPaint = () => new Promise(resolve => {
        new PerformanceObserver(entries => {
            if (entries.getEntriesByName('first-contentful-paint').length) resolve();
        }).observe({ type: 'paint', buffered: true });
        setTimeout(resolve, 1000);
    });

    const start = async () => {
        // In a wide window, a lesson opens with its terminal ready for typing, so the program matters as much as the text.
        const showsTerminal = preview() === 'lesson' && matchMedia('(width >= 48rem)').matches;
        const isReading = preview() && !showsTerminal;
        if (isReading) await firstPaint();
        // Compiling from the response starts the app sooner, but compiling in a worker keeps a preview more responsive meanwhile.
        const answer = isReading ? fetchModule(program, { integrity }) : fetch(program, { integrity });
        // The module may fail first.
        answer.catch(() => {});
        const { default: init } = await import(glue.src);
        if (showsTerminal) {
            // Look for the styles while the page is still small. Doing so later would force a layout of the whole lab.
            await answer;
            isStyled();
        }
        await init({ module_or_path: answer });
        isStarted = true;
        if (!check()) explain();
        // The browser processes a manifest and its icons as soon as it finds one, which would delay the first prompt.
        setTimeout(() => document.head.append(Object.assign(make('link'), { rel: 'manifest', href: 'manifest.webmanifest' })));
    };

    const isStyled = () => hasStyles ||= getComputedStyle(document.documentElement).getPropertyValue('--space-1') !== '';

    // The app takes the place of the message when it is there after all.
    const check = () => {
        if (!isStarted || !isStyled()) return false;
        message?.remove();
        document.getElementById('app').hidden = false;
        // The input couldn't take the focus while it was hidden.
        if (message && matchMedia('(width >= 48rem)').matches) document.querySelector('#app .prompt-line input')?.focus();
        message &&= undefined;
        return true;
    };

    // Returns what is wrong with a file; nothing where it arrives as it should. The browser's own copy may be the damaged one, so
    // it is replaced.
    const fault = async ([address, integrity]) => {
        const name = address.split('/').pop();
        try {
            const answer = await fetch(address, { cache: 'reload', signal: AbortSignal.timeout(4000) });
            if (!answer.ok) return `The server returned HTTP ${answer.status} for ${name}.`;
            if (answer.redirected) return `The server redirected the request for ${name} to another page. You may need to sign in.`;
            const type = answer.headers.get('Content-Type');
            const isRefused = /\.(js|css)$/.test(name) && !/javascript|css/.test(type);
            if (isRefused) return `The server sent ${name} with the wrong content type (${type}), so your browser blocked it.`;
        } catch {
            return `Couldn't download ${name}. Either you're offline or the server isn't responding.`;
        }
        const isWhole = fetch(address, { cache: 'force-cache', integrity }).then(answer => answer.blob());
        return isWhole.then(() => '', () => `${name} is truncated, corrupted, or from a different version of HSM Dojo.`);
    };

    const reason = async () => {
        const files = [[glue.src, glue.integrity], [program, integrity], ...styles().map(link => [link.href, link.integrity])];
        const faults = await Promise.all(files.map(fault));
        const page = await fetch('./', { cache: 'reload' }).then(answer => answer.text(), () => '');
        if (page.includes('HSM Dojo') && !page.includes(glue.getAttribute('src'))) {
            return 'A new version of HSM Dojo is available. Reload the page to get it.';
        }
        return faults.join(' ').trim() || 'All of the files are available now. Reload the page.';
    };

    const make = (tag, ...parts) => {
        const element = document.createElement(tag);
        element.append(...parts);
        return element;
    };

    const link = (text, href, download = '') => Object.assign(make('a', text), { className: 'button', href, download });

    // Offers what this browser keeps as a file, in the form of an export in Settings.
    const savedWork = () => {
        try {
            const kept = Object.entries(localStorage).filter(([key]) => key.startsWith('hsm-dojo.'));
            if (!kept.length) return [];
            const file = new Blob([JSON.stringify({ program: 'hsm-dojo', format: 1, records: Object.fromEntries(kept) })]);
            return [
                make('p', 'Your work is still saved in this browser. If you download it, anyone who has the file can read your lab files.'),
                link('Download saved work', URL.createObjectURL(file), 'hsm-dojo-everything.json'),
            ];
        } catch {
            // This browser keeps nothing.
            return [];
        }
    };

    const tell = what => {
        // The app has a page of its own for its failures.
        if (message || document.querySelector('.panic')) return;
        const again = Object.assign(make('button', 'Reload page'), { className: 'button', onclick: () => location.reload() });
        const repair = make('p', "If reloading doesn't help, ", Object.assign(make('a', 'remove the offline copy'), { href: 'repair.html' }), '.');
        message = make('main', make('h1', "HSM Dojo didn't finish loading"), make('p', what), again, ...savedWork(), repair);
        Object.assign(message, { className: 'panic page', role: 'alert' });
        document.body.prepend(message);
        document.getElementById('app').hidden = true;
    };

    // Asks for every file again. This is only for files that have not come: it would slow down those that are on their way.
    const explain = async () => {
        const why = message?.querySelector('p');
        if (why) why.textContent = await reason();
    };

    start().catch(error => {
        tell('Part of the app is missing or corrupted.');
        message?.append(make('pre', error));
        explain();
    });
    let typedAt = 0;
    document.addEventListener('input', () => { typedAt = Date.now(); });
    const warnIfLate = () => {
        if (check()) return;
        // The warning would hide what the learner is typing, and its button would discard it.
        if (Date.now() - typedAt < 30000) return void setTimeout(warnIfLate, 6000);
        tell("Part of the app hasn't loaded yet. Either your connection is slow or the server isn't responding.");
        if (isStarted) explain();
        // A style sheet that is on its way keeps the browser from drawing anything, unless it is for another medium.
        if (isStyled()) return;
        for (const link of styles()) Object.assign(link, { media: 'print', onload: () => { link.media = 'all'; check(); } });
    };
    // A page without its styles is blank, so that gets a warning sooner. The program takes about five seconds on a slow connection.
    setTimeout(() => isStyled() ? setTimeout(warnIfLate, 6000) : warnIfLate(), 3000);
})();
