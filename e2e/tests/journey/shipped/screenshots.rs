//! Takes the screenshots in `docs/` from the release build. Run `make picture` to regenerate them.

use std::{collections::BTreeSet, fs, path::Path};

use dojo_test_support::root;

use super::readme_demo;
use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
};

const IMAGE_EXTENSIONS: [&str; 6] = ["gif", "jpeg", "jpg", "png", "svg", "webp"];

// Sizes in CSS pixels.
const DESKTOP_WIDTH: u32 = 1440;
const DESKTOP_HEIGHT: u32 = 900;
const PHONE_WIDTH: u32 = 360;

/// A CSS media feature and its value.
type MediaFeature = (&'static str, &'static str);

const LIGHT: MediaFeature = ("prefers-color-scheme", "light");
const DARK: MediaFeature = ("prefers-color-scheme", "dark");
const MORE_CONTRAST: MediaFeature = ("prefers-contrast", "more");
const REDUCED_MOTION: MediaFeature = ("prefers-reduced-motion", "reduce");

struct Recipe {
    /// The image's path within `docs/`.
    file: &'static str,
    theme: &'static [MediaFeature],
    /// Goes from a first visit on a desktop screen to what the image shows.
    setup: fn(&Page),
}

const RECIPES: &[Recipe] = &[
    Recipe {
        file: "active-1440-light.png",
        theme: &[LIGHT],
        setup: activate_cluster,
    },
    Recipe {
        file: "coach-1440-contrast.png",
        theme: &[LIGHT, MORE_CONTRAST],
        setup: type_the_prompt_by_mistake,
    },
    Recipe {
        file: "home-1440-dark.png",
        theme: &[DARK],
        setup: |page| page.goto("#/"),
    },
    Recipe {
        file: "phone-360-dark.png",
        theme: &[DARK],
        setup: log_in_on_a_phone,
    },
    Recipe {
        file: "sandbox-1440-dark.png",
        theme: &[DARK],
        setup: log_in_to_three_hsms,
    },
    Recipe {
        file: "ticket-1440-light.png",
        theme: &[LIGHT],
        setup: investigate_a_ticket,
    },
];

/// Opens the activation lesson and enters its lines, stopping before the first that starts with
/// `command`.
fn follow_lesson_until(page: &Page, command: &str) {
    page.goto(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    for (line, prompt) in LINUX.activation_lines() {
        if line.starts_with(command) {
            break;
        }
        page.run(&line, prompt);
    }
}

fn activate_cluster(page: &Page) {
    follow_lesson_until(page, "quit");
    page.await_cluster_state("ACTIVE");
}

fn type_the_prompt_by_mistake(page: &Page) {
    follow_lesson_until(page, "loginHSM");
    let line = format!("{CMU_PROMPT}loginHSM PRECO admin password");
    page.run(&line, CMU_PROMPT);
    page.await_in_view(".note.mistake");
}

fn log_in_on_a_phone(page: &Page) {
    page.emulate_touch_screen();
    page.emulate_phone(PHONE_WIDTH);
    follow_lesson_until(page, "changePswd");
    page.await_text("Change the password");
    page.await_in_view(".touch-row");
}

fn log_in_to_three_hsms(page: &Page) {
    page.goto("#/sandbox?preset=three-hsms");
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO admin co12345", CMU_PROMPT);
    page.await_text("admin CO logged in");
}

fn investigate_a_ticket(page: &Page) {
    page.goto("#/lesson/users-unaided");
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);
}

#[test]
#[ignore = "overwrites the screenshots in docs/"]
fn overwrite_screenshots() {
    for recipe in RECIPES {
        let page = Page::open("#/");
        page.resize(DESKTOP_WIDTH, DESKTOP_HEIGHT);
        page.hide_scroll_bars();
        page.emulate_media(&[recipe.theme, &[REDUCED_MOTION]].concat());
        (recipe.setup)(&page);
        page.assert_no_errors();
        fs::write(root().join("docs").join(recipe.file), page.screenshot())
            .expect("failed to write the image");
    }
}

/// Lists the images in `docs` and its subdirectories, relative to `docs`.
fn images(docs: &Path) -> BTreeSet<String> {
    let mut images = BTreeSet::new();
    let mut queue = vec![docs.to_owned()];
    while let Some(path) = queue.pop() {
        let extension = path.extension().unwrap_or_default().to_ascii_lowercase();
        if path.is_dir() {
            let entries = fs::read_dir(path).unwrap();
            queue.extend(entries.map(|entry| entry.unwrap().path()));
        } else if IMAGE_EXTENSIONS.iter().any(|image| extension == *image) {
            images.insert(path.strip_prefix(docs).unwrap().display().to_string());
        }
    }
    images
}

#[test]
fn every_image_in_the_docs_has_a_recipe() {
    let files = RECIPES.iter().map(|recipe| recipe.file);
    let generated: BTreeSet<_> = files.chain([readme_demo::FILE]).map(String::from).collect();
    assert_eq!(images(&root().join("docs")), generated);
}
