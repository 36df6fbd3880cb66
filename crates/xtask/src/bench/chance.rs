//! Numbers that look random but are the same in every run. Without them copies would compress
//! better than real data.

/// `SplitMix64`.
pub(super) struct Dice(u64);

/// The letters in ids of service instances.
const LETTERS: &[u8; 62] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

impl Dice {
    /// The dice of something on a server, such as a connection.
    pub(super) fn of(server: usize, number: usize) -> Self {
        Self(((server as u64) << 32) | number as u64)
    }

    pub(super) fn roll(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    /// Other dice for each value of `salt`.
    pub(super) fn with(mut self, salt: usize) -> Self {
        Self(self.roll() ^ salt as u64)
    }

    /// An id with the alphabet and length of the service libraries.
    pub(super) fn id(&mut self) -> String {
        let mut letter = || usize::try_from(self.roll() % LETTERS.len() as u64).unwrap_or(0);
        (0..22).map(|_| char::from(LETTERS[letter()])).collect()
    }
}
