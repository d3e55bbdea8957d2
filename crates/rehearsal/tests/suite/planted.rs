//! Plants mistakes in correct runbooks to check that the assumptions don't hide them.

use dojo_cluster::secret::Salt;

use crate::starting::{infer, passes, runbook};

struct Case {
    lines: &'static str,
    /// Words that are used more than once, so a typo in any one use is a mistake.
    repeated: &'static [&'static str],
    /// Pairs of lines that can't trade places.
    swaps: &'static [(usize, usize)],
    /// Text whose last use is wrong if it's replaced like this.
    edits: &'static [(&'static str, &'static str)],
}

const CASES: [Case; 5] = [
    Case {
        lines: "@cli interactive
            login --username admin --role admin --password Walnut-51
            user create --username payments --role crypto-user --password Orchid-62
            logout
            login --username payments --role crypto-user --password Orchid-62
            logout
            login --username admin --role admin --password Walnut-51",
        repeated: &["payments", "Walnut-51", "Orchid-62"],
        swaps: &[(1, 2), (2, 4), (1, 4)],
        edits: &[
            ("crypto-user", "admin"),
            ("role admin", "role crypto-user"),
            ("name admin", "name admn"),
        ],
    },
    Case {
        lines: "@cmu
            loginHSM CO custodian Walnut-51
            changePswd CO custodian Orchid-62
            logoutHSM
            loginHSM CO custodian Orchid-62",
        repeated: &["custodian", "Orchid-62"],
        swaps: &[(1, 2), (1, 4)],
        edits: &[
            ("Walnut-51", "Orchid-62"),
            ("Orchid-62", "Walnut-51"),
            ("Walnut-51", "short"),
            ("CO", "CU"),
        ],
    },
    Case {
        lines: "sudo @bin/configure -a 172.31.4.5
            sudo systemctl start cloudhsm-client
            @bin/key_mgmt_util singlecmd loginHSM -u CU -s app -p Walnut-51 findKey
            @cmu
            loginHSM CO admin Orchid-62",
        repeated: &[],
        swaps: &[(1, 2), (0, 2)],
        edits: &[("Orchid-62", "password"), ("app", "my-app"), ("@bin/", "")],
    },
    Case {
        lines: "sudo cp customerCA.crt /opt/cloudhsm/etc/customerCA.crt
            sudo @bin/configure-cli -a 172.31.4.5
            @cli cluster activate --password Walnut-51
            CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:Walnut-51 @cli user create --username app \
                --role crypto-user --password Orchid-62",
        repeated: &["Walnut-51"],
        swaps: &[(0, 2), (1, 2), (2, 3)],
        edits: &[("etc/customerCA", "etc/customerCa")],
    },
    Case {
        lines: "@api create-cluster --hsm-type hsm2m.medium --mode FIPS --region eu-west-1 \
                --subnet-ids subnet-0123abcd --profile staging
            @api create-hsm --cluster-id cluster-abcdefghijkl --availability-zone eu-west-1a
            @api list-tags --resource-id cluster-abcdefghijkl --profile staging --region eu-west-1",
        repeated: &["abcdefghijkl", "staging", "west"],
        swaps: &[(0, 1)],
        edits: &[("eu-west-1", "eu-west-2"), ("eu-west-1a", "eu-west-1z")],
    },
];

/// Drops, adds, replaces, or transposes a character in one use of `word`.
fn with_typo(lines: &str, word: &str, seed: u64) -> String {
    let random = Salt::from_seed(seed).random_bytes(word).map(usize::from);
    let uses: Vec<_> = lines.match_indices(word).collect();
    let at = uses[random[0] % uses.len()].0 + random[1] % (word.len() - 1);
    let mut bytes = lines.as_bytes().to_vec();
    match random[2] % 4 {
        0 => _ = bytes.remove(at),
        1 => bytes.insert(at, b'x'),
        2 => bytes[at] = b'x',
        _ => bytes.swap(at, at + 1),
    }
    String::from_utf8(bytes).unwrap()
}

#[test]
fn heavy_assumptions_hide_no_planted_mistake() {
    for case in CASES {
        assert!(passes(&infer(&runbook(case.lines))), "{}", case.lines);
        let typos = case
            .repeated
            .iter()
            .flat_map(|word| (0..12).map(|seed| with_typo(case.lines, word, seed)));
        let swaps = case.swaps.iter().map(|&(one, other)| {
            let mut lines: Vec<_> = case.lines.lines().collect();
            lines.swap(one, other);
            lines.join("\n")
        });
        let edits = case.edits.iter().map(|(old, new)| {
            let (before, after) = case.lines.rsplit_once(old).unwrap();
            [before, new, after].concat()
        });
        for broken in typos.chain(swaps).chain(edits) {
            assert!(!passes(&infer(&runbook(&broken))), "{broken}");
        }
    }
}
