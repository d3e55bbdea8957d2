//! Compares output with a session from the AWS documentation, which omits some lines.

/// Returns `true` for a result line that the real CMU prints but the AWS documentation omits
/// (`docs/reference/cmu.md` §1.2).
fn is_undocumented_result(line: &str) -> bool {
    let commands = ["createUser", "changePswd", "setMValue"];
    line.starts_with("E2E enabled on server ")
        || commands
            .iter()
            .any(|command| line.starts_with(&format!("{command} success on server ")))
}

/// Returns `true` if `line` is part of CMU's connection banner, which the AWS documentation omits.
fn is_startup_line(line: &str) -> bool {
    let prefixes = [
        "Connecting to ",
        "depending on the server(s) load",
        "Connected to server ",
    ];
    line.is_empty() || prefixes.iter().any(|prefix| line.starts_with(prefix))
}

/// Compares `actual` output with `page`, a session copied from the AWS documentation.
///
/// Every line of the page must appear in order, with nothing in between except lines that the
/// documentation is known to omit. Output after the page's last line is ignored. The error
/// describes the first mismatch.
pub(super) fn compare_with_page(page: &str, actual: &str) -> Result<(), String> {
    let mut actual = actual.lines();
    let mut seen_prompt = false;
    for line in page.lines() {
        // The page doesn't show the space at the end of a prompt.
        let is_match = |next: &str| {
            next == line || (line.ends_with(':') && next.strip_suffix(' ') == Some(line))
        };
        let can_skip =
            |next: &str| is_undocumented_result(next) || (!seen_prompt && is_startup_line(next));
        match actual.find(|next| is_match(next) || !can_skip(next)) {
            Some(next) if is_match(next) => seen_prompt |= line.contains('>'),
            next => return Err(format!("expected {line:?}, found {next:?}")),
        }
    }
    Ok(())
}

#[test]
fn page_comparison_skips_only_undocumented_result_lines() {
    let page = "aws-cloudhsm>x\na\n\nb";
    let result_line = "createUser success on server 0(a)";
    for actual in [
        page,
        &page.replace("a\n\n", &format!("a\n{result_line}\n\n")),
        "E2E enabled on server 0(a)\naws-cloudhsm>x\na\n\nb\nmore",
    ] {
        assert_eq!(compare_with_page(page, actual), Ok(()), "{actual}");
    }

    for actual in [
        &page.replace("a\n", "a\nx\n"),
        &page.replace("\n\n", "\n"),
        &page.replace('b', " b"),
        "aws-cloudhsm>x\na",
    ] {
        assert!(compare_with_page(page, actual).is_err(), "{actual}");
    }
}
