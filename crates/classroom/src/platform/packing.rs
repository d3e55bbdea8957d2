//! Compresses saved labs so that they fit in a learning platform's storage or in a link.
//!
//! The format is raw DEFLATE with a preset dictionary. `miniz_oxide` has no API for preset
//! dictionaries, so `pack` compresses the dictionary ahead of the data and omits it from the
//! output, and `unpack` prepends it again before decompressing.

use dojo_base::saved;
use miniz_oxide::{
    deflate::core::{
        CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params,
    },
    inflate::decompress_to_vec_with_limit,
};

const MAX_COMPRESSION_LEVEL: i32 = 10;

/// The window size for compression. The negative sign selects raw DEFLATE, without the zlib header
/// and checksum.
const RAW_WINDOW_BITS: i32 = -15;

/// The first byte of an uncompressed DEFLATE block that isn't the last in its stream.
const STORED_BLOCK_HEADER: u8 = 0;

/// The preset compression dictionary: the JSON of a newly started lab. It shrinks the compressed
/// output to about a quarter of its usual size. Changing the dictionary would make all previously
/// packed data unreadable.
const DICTIONARY: &[u8] = include_bytes!("sample.json");

/// Compresses `text` as raw DEFLATE with a preset dictionary. Use [`unpack`] to decompress it.
pub(crate) fn pack(text: &str) -> Vec<u8> {
    let flags = create_comp_flags_from_zip_params(MAX_COMPRESSION_LEVEL, RAW_WINDOW_BITS, 0);
    let mut compressor = CompressorOxide::new(flags);
    compress_to_output(&mut compressor, DICTIONARY, TDEFLFlush::Sync, |_| true);

    let mut packed = Vec::new();
    compress_to_output(
        &mut compressor,
        text.as_bytes(),
        TDEFLFlush::Finish,
        |bytes| {
            packed.extend(bytes);
            true
        },
    );
    packed
}

/// Decompresses the output of [`pack`]. Returns `None` if the data is corrupted or too large.
pub(crate) fn unpack(packed: &[u8]) -> Option<String> {
    // An uncompressed block has a header, its length, the complement of its length, and its data.
    let length = u16::try_from(DICTIONARY.len()).ok()?;
    let stream = [
        &[STORED_BLOCK_HEADER],
        &length.to_le_bytes()[..],
        &(!length).to_le_bytes(),
        DICTIONARY,
        packed,
    ]
    .concat();

    let bytes = decompress_to_vec_with_limit(&stream, saved::BYTES_MAX).ok()?;
    String::from_utf8(bytes.get(DICTIONARY.len()..)?.to_vec()).ok()
}
