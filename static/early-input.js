// Lets the default lesson's static preview collect lines until the app starts. src/web/terminal/early_input.rs takes
// them over, along with the unfinished line and the focus.
(() => {
    /** Stands for a line break in an input, as in src/web/terminal/editing.rs. */
    const LINE_BREAK = '\u2028';

    /** @type {string[]} */
    const lines = [];

    /**
     * A saved lab could be at any prompt, even one for a password.
     *
     * @returns {boolean}
     */
    const hasSavedLab = () => {
        try {
            return ['lab', 'screen', 'trail'].some(record => `hsm-dojo.1.${record}.activate-linux` in localStorage);
        } catch {
            // Storage is blocked, so the app will start a new lab.
            return false;
        }
    };

    /**
     * @param {KeyboardEvent} event
     * @param {HTMLInputElement} input
     * @returns {void}
     */
    const onKeyDown = (event, input) => {
        if (event.isComposing || event.altKey || event.metaKey) return;
        if (event.key === 'Enter' && !event.ctrlKey) {
            lines.push(input.value.replaceAll(LINE_BREAK, '\n').replace(/\n$/, ''));
            input.value = '';
        } else if (event.key === 'c' && event.ctrlKey && input.selectionStart === input.selectionEnd) {
            lines.length = 0;
            input.value = '';
        } else if (event.key === 'Tab' && !event.shiftKey && input.value) {
            // The learner expects completion, and would go on typing without the focus.
            event.preventDefault();
        }
    };

    /**
     * @param {ClipboardEvent} event
     * @param {HTMLInputElement} input
     * @returns {void}
     */
    const onPaste = (event, input) => {
        const text = event.clipboardData?.getData('text') ?? '';
        if (!/[\r\n]/.test(text)) return;
        event.preventDefault();
        input.setRangeText(text.replace(/\r\n?|\n/g, LINE_BREAK), input.selectionStart ?? 0, input.selectionEnd ?? 0, 'end');
    };

    /** @returns {string} */
    const queueStatus = () => {
        const count = lines.flatMap(line => line.split('\n')).length;
        if (count === 0) return '';
        return count === 1 ? '1 line queued. Press Ctrl-C to discard it.' : `${count} lines queued. Press Ctrl-C to discard them.`;
    };

    /** @returns {void} */
    const update = () => {
        const terminal = document.getElementById('early-terminal');
        const input = terminal?.querySelector('input');
        const status = terminal?.querySelector('.prompt-status');
        if (!terminal || !input || !status) return;

        terminal.hidden = document.documentElement.dataset.start !== 'lesson' || hasSavedLab();
        // Scripts find the input by this name, so an unused one mustn't have it.
        input.ariaLabel = terminal.hidden ? null : 'Terminal input';
        if (terminal.hidden) return;

        Object.assign(input, { lines });
        input.onkeydown = event => {
            onKeyDown(event, input);
            if (status.textContent !== queueStatus()) status.textContent = queueStatus();
        };
        input.onpaste = event => onPaste(event, input);
        terminal.onclick = () => input.focus();
        // A narrow window starts with the terminal hidden.
        if (matchMedia('(width >= 48rem)').matches) input.focus();
    };

    // Unlike DOMContentLoaded, this doesn't wait for the app's script.
    document.addEventListener('readystatechange', update, { once: true });
    addEventListener('hashchange', update);
})();
