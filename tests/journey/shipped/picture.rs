//! The moving picture of the README: an activation on the page as it ships. `make picture` writes it anew.

use std::{cmp::Reverse, collections::HashMap, fs::File, io::Cursor};

use png::{BitDepth, ColorType, Compression, Decoder, Encoder};
use thirtyfour::Key;

use crate::{
    lesson::{CONNECT, LINUX},
    page::Page,
};

/// Width and height in pixels. A README does not make it smaller.
const SIZE: (u32, u32) = (1280, 760);

/// Characters that are typed from one frame to the next.
const STROKES: usize = 5;

/// Milliseconds for which a frame is shown while somebody types.
const TYPING: u16 = 90;

/// Milliseconds for which an answer is shown.
const READING: u16 = 1_200;

/// Milliseconds for which the last frame is shown.
const END: u16 = 5_000;

type Colour = [u8; 3];

/// A picture, and the milliseconds for which it is shown.
struct Frame {
    pixels: Vec<Colour>,
    millis: u16,
}

fn shoot(page: &Page, millis: u16) -> Frame {
    let mut reader = Decoder::new(Cursor::new(page.screenshot()))
        .read_info()
        .expect("a picture of the page");
    let mut bytes = vec![0; reader.output_buffer_size().expect("a small picture")];
    let info = reader.next_frame(&mut bytes).expect("a whole picture");
    assert_eq!((info.width, info.height), SIZE);
    let pixels = bytes
        .chunks_exact(info.color_type.samples())
        .map(|pixel| [pixel[0], pixel[1], pixel[2]]);
    Frame {
        pixels: pixels.collect(),
        millis,
    }
}

/// Types the activation, and takes a picture after every few characters and after every answer.
fn play() -> Vec<Frame> {
    let page = Page::open("#/");
    page.resize(SIZE.0, SIZE.1);
    page.hide_scroll_bars();
    page.emulate(&[
        ("prefers-reduced-motion", "reduce"),
        ("prefers-color-scheme", "dark"),
    ]);
    page.goto(LINUX.route);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    let mut frames = vec![shoot(&page, READING)];
    for (line, prompt) in LINUX.activation().into_iter().take(6) {
        for strokes in line.as_bytes().chunks(STROKES) {
            page.type_text(str::from_utf8(strokes).expect("plain characters"));
            frames.push(shoot(&page, TYPING));
        }
        page.press(Key::Enter);
        page.await_prompt(prompt);
        frames.push(shoot(&page, READING));
    }
    page.await_cluster("ACTIVE");
    frames.push(shoot(&page, END));
    frames
}

/// Returns the 256 most frequent colours. Most others are between them, at the edges of letters.
fn palette(frames: &[Frame]) -> Vec<Colour> {
    let mut counts: HashMap<Colour, u32> = HashMap::new();
    frames
        .iter()
        .flat_map(|frame| &frame.pixels)
        .for_each(|colour| *counts.entry(*colour).or_default() += 1);
    let mut colours: Vec<_> = counts.into_iter().collect();
    colours.sort_unstable_by_key(|(colour, count)| (Reverse(*count), *colour));
    colours
        .into_iter()
        .take(256)
        .map(|(colour, _)| colour)
        .collect()
}

/// Returns the index of the most similar colour.
fn nearest(palette: &[Colour], colour: Colour) -> u8 {
    let distance = |other: &Colour| {
        other
            .iter()
            .zip(colour)
            .map(|(a, b)| u32::from(a.abs_diff(b)).pow(2))
            .sum::<u32>()
    };
    let nearest = (0..palette.len()).min_by_key(|index| distance(&palette[*index]));
    nearest
        .and_then(|index| index.try_into().ok())
        .expect("a palette of at most 256 colours")
}

/// The part of a picture that differs from the one before: left, top, width and height.
fn changed(before: &[Colour], now: &[Colour]) -> [usize; 4] {
    let width = SIZE.0 as usize;
    let differing = || (0..now.len()).filter(|index| before[*index] != now[*index]);
    let (left, right) = (
        differing().map(|index| index % width).min(),
        differing().map(|index| index % width).max(),
    );
    let (top, bottom) = (differing().next(), differing().next_back());
    match (left, right, top, bottom) {
        (Some(left), Some(right), Some(top), Some(bottom)) => [
            left,
            top / width,
            right - left + 1,
            bottom / width - top / width + 1,
        ],
        // Every frame has a pixel.
        _ => [0, 0, 1, 1],
    }
}

#[test]
#[ignore = "writes a file of the repository"]
fn write_the_moving_picture() {
    let frames = play();
    let palette = palette(&frames);
    let mut indices = HashMap::new();
    let file = File::create("docs/activation.png").expect("the folder of the pictures");
    let mut encoder = Encoder::new(file, SIZE.0, SIZE.1);
    encoder.set_color(ColorType::Indexed);
    encoder.set_depth(BitDepth::Eight);
    encoder.set_palette(palette.concat());
    encoder.set_compression(Compression::High);
    encoder
        .set_animated(frames.len().try_into().expect("few frames"), 0)
        .expect("at least one frame");
    let mut writer = encoder.write_header().expect("room for the picture");
    for (index, frame) in frames.iter().enumerate() {
        let whole = [0, 0, SIZE.0 as usize, SIZE.1 as usize];
        let [left, top, width, height] = index.checked_sub(1).map_or(whole, |before| {
            changed(&frames[before].pixels, &frame.pixels)
        });
        let pixel = |x, y| frame.pixels[y * SIZE.0 as usize + x];
        let part = (top..top + height).flat_map(|y| (left..left + width).map(move |x| pixel(x, y)));
        let data: Vec<u8> = part
            .map(|colour| {
                *indices
                    .entry(colour)
                    .or_insert_with(|| nearest(&palette, colour))
            })
            .collect();
        let pixels = |number: usize| u32::try_from(number).expect("a number of pixels");
        writer
            .set_frame_delay(frame.millis, 1000)
            .expect("an animation");
        // The part of the frame before may begin further to the right.
        writer.reset_frame_position().expect("an animation");
        writer
            .set_frame_dimension(pixels(width), pixels(height))
            .expect("a part of the picture");
        writer
            .set_frame_position(pixels(left), pixels(top))
            .expect("a part of the picture");
        writer
            .write_image_data(&data)
            .expect("room for the picture");
    }
    writer.finish().expect("room for the picture");
}
