//! Makes a text with a lab in it short, for a platform or a link.

use dojo_base::saved;
use miniz_oxide::{
    deflate::core::{
        CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params,
    },
    inflate::decompress_to_vec_with_limit,
};

/// The strongest compression of the deflate format.
const LEVEL: i32 = 10;

/// Asks for a text without a head and a checksum.
const RAW: i32 = -15;

/// A lab at its start. What is packed holds only what differs from it, and has a fourth of the length. Without exactly
/// these bytes it cannot be read.
const SAMPLE: &[u8] = include_bytes!("sample.json");

/// Compresses a text behind the sample, which is left out.
pub fn pack(text: &str) -> Vec<u8> {
    let mut packed = Vec::new();
    let mut compressor = CompressorOxide::new(create_comp_flags_from_zip_params(LEVEL, RAW, 0));
    compress_to_output(&mut compressor, SAMPLE, TDEFLFlush::Sync, |_| true);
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

/// Returns the text that was packed; `None` where it is damaged.
pub fn unpack(packed: &[u8]) -> Option<String> {
    // A block that is stored as it is: its length, the same inverted, and its bytes.
    let length = u16::try_from(SAMPLE.len()).ok()?;
    let whole = [
        &[0],
        &length.to_le_bytes()[..],
        &(!length).to_le_bytes(),
        SAMPLE,
        packed,
    ]
    .concat();
    let bytes = decompress_to_vec_with_limit(&whole, saved::BYTES_MAX).ok()?;
    String::from_utf8(bytes.get(SAMPLE.len()..)?.to_vec()).ok()
}
