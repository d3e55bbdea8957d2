// Keeps the app working while the browser translates the page.
//
// A translator replaces text nodes with nodes of its own, usually <font> elements. Yew still holds the originals, so it
// would update text that's no longer in the page, and panic when it inserts or removes a node next to one. This script
// puts an element's original children back just before Yew changes them. The translator then translates them again.
(() => {
    /**
     * The children that each translated element had before it was translated.
     *
     * @type {WeakMap<Node, Node[]>}
     */
    const originalChildren = new WeakMap();

    /** @type {WeakMap<Node, Node>} */
    const originalParents = new WeakMap();

    /**
     * The element that a translator has just inserted, and whose text node it's about to remove.
     *
     * @type {Node | undefined}
     */
    let replacement;

    const { insertBefore, removeChild } = Node.prototype;

    /** @type {(node: Node) => boolean} */
    const isText = node => node.nodeType === Node.TEXT_NODE;

    /** @type {(node: Node) => boolean} */
    const isFont = node => node.nodeName === 'FONT';

    /**
     * Works out what each newly translated element contained, by undoing the changes on a copy of its child list.
     *
     * @param {MutationRecord[]} records
     */
    const rememberOriginals = records => {
        /** @type {Map<Node, Node[]>} */
        const lists = new Map();
        for (const { target, addedNodes, removedNodes } of records) {
            const isTranslation = [...removedNodes].some(isText) || [...addedNodes].some(isFont);
            if (isTranslation && !originalChildren.has(target) && !lists.has(target)) {
                lists.set(target, [...target.childNodes]);
            }
        }
        for (const { target, addedNodes, removedNodes, previousSibling } of records.reverse()) {
            const children = lists.get(target);
            const index = children && previousSibling ? children.indexOf(previousSibling) + 1 : 0;
            children?.splice(index, addedNodes.length, ...removedNodes);
        }
        for (const [parent, children] of lists) {
            originalChildren.set(parent, children);
            for (const child of children) originalParents.set(child, parent);
        }
    };

    const observer = new MutationObserver(records => {
        replacement = undefined;
        rememberOriginals(records);
    });
    observer.observe(document, { childList: true, subtree: true });

    /**
     * Undoes the translation of an element's own text. A child that's still in place isn't moved, so it keeps the focus.
     *
     * @param {Node | undefined} parent
     */
    const restore = parent => {
        const children = parent && originalChildren.get(parent);
        if (!children) return;
        originalChildren.delete(parent);
        for (const child of [...parent.childNodes]) {
            if (!children.includes(child)) removeChild.call(parent, child);
        }
        children.forEach((child, index) => {
            originalParents.delete(child);
            const current = parent.childNodes.item(index);
            if (current !== child) insertBefore.call(parent, child, current);
        });
    };

    /**
     * Makes one of the app's own changes to `node` or its children.
     *
     * @template T
     * @param {Node} node
     * @param {() => T} change
     * @returns {T}
     */
    const changeOriginal = (node, change) => {
        const records = observer.takeRecords();
        if (records.length) rememberOriginals(records);
        // A translator can also replace a whole inline element with a copy.
        restore(originalParents.get(isText(node) ? node : node.getRootNode()));
        restore(node);
        try {
            return change();
        } finally {
            observer.takeRecords();
        }
    };

    // A browser's own translator doesn't see these overrides, but one that a script loads into the page does.
    Object.assign(Node.prototype, {
        /** @type {(this: Node, node: Node, next: Node | null) => Node} */
        insertBefore(node, next) {
            const insert = () => insertBefore.call(this, node, next);
            if (!isFont(node)) return changeOriginal(this, insert);
            replacement = node;
            return insert();
        },

        /** @type {(this: Node, child: Node) => Node} */
        removeChild(child) {
            const remove = () => removeChild.call(this, child);
            const isReplaced = child.previousSibling === replacement || child.nextSibling === replacement;
            replacement = undefined;
            return isReplaced || isFont(child) ? remove() : changeOriginal(this, remove);
        },
    });

    const nodeValue = Object.getOwnPropertyDescriptor(Node.prototype, 'nodeValue');
    Object.defineProperty(Node.prototype, 'nodeValue', {
        ...nodeValue,
        /** @type {(this: Node, value: string | null) => void} */
        set(value) {
            changeOriginal(this, () => nodeValue?.set?.call(this, value));
        },
    });
})();
