//! The user guides that the app includes: their index, links, and images.

use std::collections::BTreeSet;

use dojo_reference::{
    Article,
    guides::{Guide, GuideSection, LinkTarget, guides, html_image, sections},
};
use dojo_test_lab::root;
use pulldown_cmark::{Event, Options, Parser, Tag};

fn events(guide: &Guide) -> Parser<'static> {
    Parser::new_ext(guide.markdown(), Options::ENABLE_TABLES)
}

#[test]
fn sections_cover_each_guide_and_have_unique_ids() {
    for guide in guides() {
        let joined: String = guide.sections().map(GuideSection::markdown).collect();
        assert_eq!(joined, guide.markdown());
    }
    for section in sections() {
        assert_eq!(GuideSection::find(section.id()), Some(section));
    }
}

#[test]
fn a_moved_section_is_found_by_its_old_id() {
    for (old, new) in [
        ("guide/instructors/warnings", "guide/grades/warnings"),
        ("guide/lesson-format/facts", "guide/lesson-reference/facts"),
        ("guide/lesson-format", "guide/lesson-format"),
    ] {
        assert_eq!(Article::find(old).unwrap().path(), new);
    }
    assert_eq!(GuideSection::moved_from("instructors/give-an-exam"), None);
}

#[test]
fn a_section_has_a_summary_and_searchable_words() {
    let section = GuideSection::find("instructors/give-an-exam").unwrap();
    assert_eq!(section.guide().title(), "Instructor guide");
    assert!(section.markdown().starts_with("## Give an exam\n"));
    assert!(section.summary().contains("exam"));
    assert!(section.words().any(|word| word == "exam"));
}

#[test]
fn links_resolve_from_the_docs_directory() {
    let guide = Guide::find("instructors").unwrap();
    let section = |id| Some(LinkTarget::Section(GuideSection::find(id).unwrap()));
    let file = |path: &str| Some(LinkTarget::SourceFile(path.to_owned()));
    for (url, expected) in [
        ("#give-an-exam", section("instructors/give-an-exam")),
        ("saving.md", section("saving")),
        ("saving.md#limits", section("saving/limits")),
        ("saving.md#nonsense", None),
        ("reference/pkcs11.md#1", file("docs/reference/pkcs11.md")),
        ("../CONTRIBUTING.md#set-up", file("CONTRIBUTING.md")),
        ("https://toml.io", Some(LinkTarget::Web)),
    ] {
        assert_eq!(guide.resolve(url), expected, "{url}");
    }
}

#[test]
fn every_link_leads_somewhere() {
    for guide in guides() {
        for event in events(guide) {
            let Event::Start(Tag::Link { dest_url, .. }) = event else {
                continue;
            };
            let exists = match guide.resolve(&dest_url) {
                Some(LinkTarget::SourceFile(path)) => root().join(path).exists(),
                target => target.is_some(),
            };
            assert!(exists, "docs/{}.md links to {dest_url}", guide.id());
        }
    }
}

#[test]
fn the_web_app_ships_exactly_the_images_in_the_guides() {
    let shown: BTreeSet<String> = guides()
        .iter()
        .flat_map(events)
        .filter_map(|event| match event {
            Event::Start(Tag::Image { dest_url, .. }) => Some(dest_url.into_string()),
            Event::Html(html) | Event::InlineHtml(html) => match html_image(&html) {
                Some((name, _)) => Some(name.to_owned()),
                None if html.starts_with("<!--") => None,
                None => panic!("the web app can't show {html}"),
            },
            _ => None,
        })
        .collect();
    let shipped = include_str!("../../../../index.html")
        .split("rel=\"copy-file\" href=\"docs/")
        .skip(1)
        .filter_map(|rest| Some(rest.split_once('"')?.0.to_owned()));
    assert_eq!(shown, shipped.collect(), "update the list in index.html");
}
