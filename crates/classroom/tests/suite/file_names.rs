//! Tests the names that are suggested for downloaded files.

use dojo_classroom::exchange_file::file_stem;

#[test]
fn file_stem_strips_path_separators_and_punctuation() {
    assert_eq!(file_stem("../Zoë  O'Neil\n<b>"), "Zoë-O-Neil-b");
}
