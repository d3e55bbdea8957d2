//! Programs that read the keyboard, wait, or never end by themselves: also across a reload, and with Ctrl-C.

use hsm_dojo::{
    host::{MachineId, Preset},
    lab::{Effect, FIRST_TERMINAL, Input, Lab},
};

use crate::support::{Terminal, load};

const PROMPT: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";

/// Returns what a terminal shows after the first line, with the lab saved and opened before each line if it `reloads`.
fn shown(lines: &[&str], reloads: bool) -> String {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    for line in lines {
        if reloads {
            terminal.lab = load(&terminal.lab.save()).unwrap();
        }
        terminal.play(&[line]);
    }
    terminal.screen.split_once('\n').unwrap().1.to_owned()
}

#[test]
fn programs_read_the_keyboard_also_across_a_reload() {
    for (command, output) in [
        (
            "cat -n",
            "b 2\n     1\tb 2\nb 2\n     2\tb 2\na 1\n     3\ta 1\n",
        ),
        ("head -n 2", "b 2\nb 2\nb 2\nb 2\n"),
        ("tail -n 1", "b 2\nb 2\na 1\na 1\n"),
        ("wc", "b 2\nb 2\na 1\n      3       6      12\n"),
        ("sort -k 2 -u", "b 2\nb 2\na 1\na 1\nb 2\n"),
        ("uniq -c", "b 2\nb 2\na 1\n      2 b 2\n      1 a 1\n"),
        ("cut -d ' ' -f 2", "b 2\n2\nb 2\n2\na 1\n1\n"),
        ("tr ab x", "b 2\nx 2\nb 2\nx 2\na 1\nx 1\n"),
        ("tee f", "b 2\nb 2\nb 2\nb 2\na 1\na 1\n"),
        ("tac", "b 2\nb 2\na 1\na 1\nb 2\nb 2\n"),
        (
            "nl",
            "b 2\n     1\tb 2\nb 2\n     2\tb 2\na 1\n     3\ta 1\n",
        ),
        ("rev", "b 2\n2 b\nb 2\n2 b\na 1\n1 a\n"),
        ("base64", "b 2\nb 2\na 1\nYiAyCmIgMgphIDEK\n"),
        (
            "md5sum",
            "b 2\nb 2\na 1\n155cca37b1bc303865b1eb38ee67708b  -\n",
        ),
        ("xxd -p", "b 2\nb 2\na 1\n6220320a6220320a6120310a\n"),
        (
            "od -An -c",
            "b 2\nb 2\na 1\n   b       2  \\n   b       2  \\n   a       1  \\n\n",
        ),
        (
            "diff - /dev/null",
            "b 2\nb 2\na 1\n1,3d0\n< b 2\n< b 2\n< a 1\n",
        ),
        ("cmp - /dev/null", "b 2\nb 2\na 1\ncmp: EOF on /dev/null\n"),
    ] {
        let lines: &[&str] = if command == "head -n 2" {
            &["b 2", "b 2"]
        } else {
            &["b 2", "b 2", "a 1", "^D"]
        };
        let lines = [&[command], lines].concat();
        let plain = shown(&lines, false);
        assert_eq!(
            plain.replace(PROMPT, "").replace('\u{4}', ""),
            output,
            "{command}"
        );
        assert_eq!(shown(&lines, true), plain, "{command}");
    }
}

#[test]
fn less_and_more_show_page_after_page() {
    let numbers = |range: std::ops::RangeInclusive<u32>| {
        range
            .map(|number| format!("{number}\n"))
            .collect::<String>()
    };
    let less = [
        "seq 60 > f",
        "less f",
        "",
        " ",
        "b",
        "/5.",
        "n",
        "/x",
        "G",
        "g",
        "q",
    ];
    let expected = [
        format!("{PROMPT}less f\n{}f\n", numbers(1..=23)),
        format!("24\n: \n{}:b\n", numbers(25..=47)),
        format!("{}:/5.\n", numbers(2..=24)),
    ]
    .concat();
    let plain = shown(&less, false);
    assert!(plain.starts_with(&expected), "{plain}");
    assert!(
        plain.ends_with(&format!("{}:q\n{PROMPT}", numbers(1..=23))),
        "{plain}"
    );
    assert_eq!(shown(&less, true), plain);
    let more = ["seq 50 > f", "more f", " ", " "];
    let expected = format!(
        "{PROMPT}more f\n{}--More--(42%) \n{}--More--(91%) \n{}{PROMPT}",
        numbers(1..=23),
        numbers(24..=46),
        numbers(47..=50)
    );
    assert_eq!(shown(&more, true), expected);
}

#[test]
fn tail_shows_what_is_written_to_a_file_until_ctrl_c() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["echo a > f", "tail -f f"]);
    let (path, text) = ("f".to_owned(), Some("a\nb\n".to_owned()));
    terminal.apply(Input::PutFile {
        machine: MachineId::Instance,
        path,
        text,
    });
    terminal.play(&["", "^C"]);
    assert!(
        terminal
            .screen
            .ends_with(&format!("tail -f f\na\n\nb\n^C\n{PROMPT}")),
        "{}",
        terminal.screen
    );
}

/// Types a line, and lets the lab run for so many wakes. Returns the output, and when it wants to be woken again.
fn run(lab: &mut Lab, input: Input, wakes: usize) -> (String, Option<hsm_dojo::clock::LabTime>) {
    let (mut output, mut input) = (String::new(), input);
    for wake in 0..=wakes {
        let mut due = None;
        for effect in lab.apply(lab.world().clock, FIRST_TERMINAL, input) {
            match effect {
                Effect::Print(text) => output += &text.plain(),
                Effect::WakeAt(at) => due = Some(at),
                _ => {}
            }
        }
        if due.is_none() || wake == wakes {
            return (output, due);
        }
        input = Input::Tick;
    }
    unreachable!("the last wake returns")
}

#[test]
fn a_program_without_end_gives_others_their_turn_and_hears_ctrl_c() {
    let mut lab = Terminal::sandbox(Preset::Activation).lab;
    let (output, due) = run(&mut lab, Input::Line("yes".to_owned()), 3);
    assert_eq!(due, Some(lab.world().clock));
    assert!((1000..1 << 20).contains(&output.len()), "{}", output.len());
    assert_eq!(run(&mut lab, Input::Interrupt, 3).1, None);
    assert_eq!(
        run(&mut lab, Input::Line("echo $?".to_owned()), 3).0,
        "130\n"
    );
}

#[test]
fn sleep_lasts_as_long_as_it_is_told() {
    let mut lab = Terminal::sandbox(Preset::Activation).lab;
    let start = lab.world().clock;
    let (_, due) = run(&mut lab, Input::Line("sleep 1.5 1m; echo $?".to_owned()), 0);
    assert_eq!(due, Some(start.plus_micros(61_500_000)));
    assert_eq!(run(&mut lab, Input::Tick, 0), (String::new(), due));
    let output: Vec<Effect> = lab.apply(due.unwrap(), FIRST_TERMINAL, Input::Tick);
    assert!(
        output
            .iter()
            .any(|effect| matches!(effect, Effect::Print(text) if text.plain() == "0\n")),
        "{output:?}"
    );
}

#[test]
fn too_much_input_is_refused() {
    let mut lab = Terminal::sandbox(Preset::Activation).lab;
    let (output, due) = run(
        &mut lab,
        Input::Line("yes | sort; echo $?".to_owned()),
        2000,
    );
    assert_eq!(
        (output.as_str(), due),
        ("sort: memory exhausted\n2\n", None)
    );
}
