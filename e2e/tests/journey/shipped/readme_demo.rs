//! Records the README's demo, an animated PNG of a cluster activation on the release build. Run
//! `make picture` to regenerate it.

use std::{cmp::Reverse, collections::HashMap, fs::File, io::Cursor, ops::Range};

use dojo_test_support::root;
use png::{BitDepth, ColorType, Compression, Decoder, Encoder};
use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
};

/// The image's path within `docs/`.
pub(crate) const FILE: &str = "activation.png";

// The image size in pixels, chosen so that the README doesn't scale it down.
const WIDTH: u32 = 1280;
const HEIGHT: u32 = 760;

const MISTAKE: &str = "loginHSM CO admin password";

const CHARACTERS_PER_FRAME: usize = 5;

// How long to show each kind of frame: typing, command output, and the coach's note or the last screen.
const TYPING_DELAY_MS: u16 = 90;
const READING_DELAY_MS: u16 = 1_200;
const STUDYING_DELAY_MS: u16 = 5_000;

/// The maximum number of colors in an 8-bit indexed PNG.
const PALETTE_SIZE: usize = 256;

type Color = [u8; 3];

struct Frame {
    /// `WIDTH * HEIGHT` pixels in row-major order.
    pixels: Vec<Color>,
    delay_ms: u16,
}

/// A rectangle within a frame, in pixels.
struct Region {
    columns: Range<usize>,
    rows: Range<usize>,
}

fn capture_frame(page: &Page, delay_ms: u16) -> Frame {
    let mut reader = Decoder::new(Cursor::new(page.screenshot()))
        .read_info()
        .expect("the screenshot should be a PNG");
    let mut bytes = vec![
        0;
        reader
            .output_buffer_size()
            .expect("the screenshot is too large")
    ];
    let info = reader
        .next_frame(&mut bytes)
        .expect("failed to decode the screenshot");
    assert_eq!((info.width, info.height), (WIDTH, HEIGHT));

    let pixels = bytes
        .chunks_exact(info.color_type.samples())
        .map(|pixel| [pixel[0], pixel[1], pixel[2]])
        .collect();
    Frame { pixels, delay_ms }
}

/// Activates a cluster, capturing a frame every few characters and after each command's output.
fn record_activation() -> Vec<Frame> {
    let page = Page::open("#/");
    page.resize(WIDTH, HEIGHT);
    page.hide_scroll_bars();
    page.emulate_media(&[
        ("prefers-reduced-motion", "reduce"),
        ("prefers-color-scheme", "dark"),
    ]);
    page.goto(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);

    let [start, list, log_in, change, confirm, verify, _quit] = LINUX.activation_lines();
    for (line, prompt) in [start, list] {
        page.run(&line, prompt);
    }

    let mut frames = vec![capture_frame(&page, READING_DELAY_MS)];
    for (line, prompt) in [
        (MISTAKE.to_owned(), CMU_PROMPT),
        log_in,
        change,
        confirm,
        verify,
    ] {
        for characters in line.as_bytes().chunks(CHARACTERS_PER_FRAME) {
            page.type_text(str::from_utf8(characters).expect("commands should be ASCII"));
            frames.push(capture_frame(&page, TYPING_DELAY_MS));
        }
        page.press(Key::Enter);
        page.await_prompt(prompt);
        if line == MISTAKE {
            page.await_in_view(".note.mistake");
            frames.push(capture_frame(&page, STUDYING_DELAY_MS));
        } else {
            frames.push(capture_frame(&page, READING_DELAY_MS));
        }
    }

    page.await_cluster_state("ACTIVE");
    frames.push(capture_frame(&page, STUDYING_DELAY_MS));
    frames
}

/// Builds a palette from the most common colors. Most of the omitted colors are intermediate shades
/// from antialiased text.
fn build_palette(frames: &[Frame]) -> Vec<Color> {
    let mut counts: HashMap<Color, u32> = HashMap::new();
    for &color in frames.iter().flat_map(|frame| &frame.pixels) {
        *counts.entry(color).or_default() += 1;
    }

    let mut colors: Vec<_> = counts.into_iter().collect();
    colors.sort_unstable_by_key(|&(color, count)| (Reverse(count), color));
    colors
        .into_iter()
        .take(PALETTE_SIZE)
        .map(|(color, _)| color)
        .collect()
}

fn nearest_index(palette: &[Color], color: Color) -> u8 {
    let distance = |candidate: &Color| {
        candidate
            .iter()
            .zip(color)
            .map(|(a, b)| u32::from(a.abs_diff(b)).pow(2))
            .sum::<u32>()
    };
    (0..palette.len())
        .min_by_key(|&index| distance(&palette[index]))
        .and_then(|index| index.try_into().ok())
        .expect("the palette should have 1 to 256 colors")
}

/// Returns the smallest region that contains every pixel that differs between two frames.
fn changed_region(previous: &Frame, current: &Frame) -> Region {
    let width = WIDTH as usize;
    let changed: Vec<_> = (0..current.pixels.len())
        .filter(|&index| previous.pixels[index] != current.pixels[index])
        .collect();
    Region {
        columns: span(changed.iter().map(|index| index % width)),
        rows: span(changed.iter().map(|index| index / width)),
    }
}

/// Returns the smallest range that contains all the coordinates. If there are none, returns `0..1`,
/// because a frame must have at least one pixel.
fn span(coordinates: impl Iterator<Item = usize> + Clone) -> Range<usize> {
    let first = coordinates.clone().min().unwrap_or(0);
    let last = coordinates.max().unwrap_or(0);
    first..last + 1
}

fn to_u32(value: usize) -> u32 {
    u32::try_from(value).expect("the value should fit in a u32")
}

#[test]
#[ignore = "overwrites docs/activation.png"]
fn write_animated_demo() {
    let frames = record_activation();
    let palette = build_palette(&frames);

    let file = File::create(root().join("docs").join(FILE)).expect("failed to create the image");
    let mut encoder = Encoder::new(file, WIDTH, HEIGHT);
    encoder.set_color(ColorType::Indexed);
    encoder.set_depth(BitDepth::Eight);
    encoder.set_palette(palette.concat());
    encoder.set_compression(Compression::High);
    encoder
        .set_animated(to_u32(frames.len()), 0)
        .expect("there should be at least one frame");
    let mut writer = encoder.write_header().expect("failed to write the image");

    let mut index_cache = HashMap::new();
    let mut previous_frame = None;
    for frame in &frames {
        let Region { columns, rows } = match previous_frame {
            Some(previous) => changed_region(previous, frame),
            None => Region {
                columns: 0..WIDTH as usize,
                rows: 0..HEIGHT as usize,
            },
        };
        previous_frame = Some(frame);

        let mut data = Vec::new();
        for y in rows.clone() {
            for x in columns.clone() {
                let color = frame.pixels[y * WIDTH as usize + x];
                let index = index_cache
                    .entry(color)
                    .or_insert_with(|| nearest_index(&palette, color));
                data.push(*index);
            }
        }

        writer
            .set_frame_delay(frame.delay_ms, 1000)
            .expect("the image should be animated");
        // Reset the position first, because the new size might not fit at the previous offset.
        writer
            .reset_frame_position()
            .expect("the image should be animated");
        writer
            .set_frame_dimension(to_u32(columns.len()), to_u32(rows.len()))
            .expect("the region should be inside the image");
        writer
            .set_frame_position(to_u32(columns.start), to_u32(rows.start))
            .expect("the region should be inside the image");
        writer
            .write_image_data(&data)
            .expect("failed to write the image");
    }
    writer.finish().expect("failed to write the image");
}
