// Imitates a browser's translator, which replaces each text node with nested <font> elements as soon as it appears or
// changes. The text stays the same, so a test can compare the page with one that isn't translated.
//
// It ignores `translate="no"`, and it alternates between the ways that translators are known to change a page.
(() => {
    const translated = text => {
        const [outer, inner] = [0, 1].map(() => document.createElement('font'));
        inner.textContent = text;
        outer.append(inner);
        return outer;
    };

    const techniques = [
        node => node.parentNode.replaceChild(translated(node.data), node),
        node => {
            node.parentNode.insertBefore(translated(node.data), node);
            node.parentNode.removeChild(node);
        },
        node => {
            // A sentence that's split over several text nodes is translated as a whole.
            let text = node.data;
            while (node.nextSibling?.nodeType === Node.TEXT_NODE) {
                text += node.nextSibling.data;
                node.nextSibling.remove();
            }
            node.replaceWith(translated(text));
        },
    ];

    window.translatedNodes = 0;
    const translate = () => {
        const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
        const nodes = [];
        while (walker.nextNode()) nodes.push(walker.currentNode);
        for (const node of nodes) {
            if (node.isConnected && !node.parentElement.closest('font, script, noscript, textarea, option')) {
                techniques[window.translatedNodes++ % techniques.length](node);
            }
        }
    };
    new MutationObserver(translate).observe(document.body, { childList: true, characterData: true, subtree: true });
    translate();
})();
