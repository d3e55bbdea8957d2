//! The seeded pseudorandom number generator for drills and surprises.

const PASSWORD_WORDS: [&str; 6] = ["Harbor", "Lantern", "Meadow", "Copper", "Willow", "Anchor"];

/// A `SplitMix64` generator. It produces the same sequence for a given seed on every platform.
#[derive(Debug)]
pub struct Prng(u64);

impl Prng {
    /// Creates a generator whose sequence depends only on `seed`.
    pub fn new(seed: u64) -> Self {
        Self(seed)
    }

    /// Returns a pseudo-random number in `0..sides`.
    pub fn roll(&mut self, sides: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) % sides as u64) as usize
    }

    /// Picks a random element. Panics if `items` is empty.
    pub(super) fn choose<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.roll(items.len())]
    }

    pub(super) fn coin_flip(&mut self) -> bool {
        self.roll(2) == 0
    }

    /// Generates a password made of a word and four digits, such as `Harbor4711`.
    pub(super) fn password(&mut self) -> String {
        let word = self.choose(&PASSWORD_WORDS);
        format!("{word}{}", 1000 + self.roll(9000))
    }
}
