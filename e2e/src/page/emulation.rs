//! Changes the screen, network, and other conditions that the app runs under.

use std::path::Path;

use serde_json::json;

use super::Page;

impl Page {
    /// Emulates a phone whose screen is `width` CSS pixels wide, then reloads the page.
    pub fn emulate_phone(&self, width: u32) {
        let metrics =
            json!({ "width": width, "height": 740, "deviceScaleFactor": 2, "mobile": true });
        self.browser
            .cdp("Emulation.setDeviceMetricsOverride", metrics);
        self.reload();
    }

    /// Makes a finger the primary pointer, so that `(pointer: coarse)` matches.
    pub fn emulate_touch_screen(&self) {
        self.browser.cdp(
            "Emulation.setTouchEmulationEnabled",
            json!({ "enabled": true }),
        );
    }

    /// Resizes the viewport to `width` by `height` CSS pixels without reloading the page.
    pub fn resize(&self, width: u32, height: u32) {
        let metrics =
            json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.browser
            .cdp("Emulation.setDeviceMetricsOverride", metrics);
    }

    /// Hides scroll bars, as phones and Macs do.
    pub fn hide_scroll_bars(&self) {
        self.browser
            .cdp("Emulation.setScrollbarsHidden", json!({ "hidden": true }));
    }

    /// Overrides CSS media features, such as `prefers-color-scheme`, without reloading the page.
    pub fn emulate_media(&self, features: &[(&str, &str)]) {
        let features: Vec<_> = features
            .iter()
            .map(|(name, value)| json!({ "name": name, "value": value }))
            .collect();
        self.browser.cdp(
            "Emulation.setEmulatedMedia",
            json!({ "features": features }),
        );
    }

    /// Applies the print styles at the printable width of A4 paper.
    pub fn emulate_paper(&self) {
        self.resize(718, 1047);
        self.browser
            .cdp("Emulation.setEmulatedMedia", json!({ "media": "print" }));
    }

    /// Runs `script` in every page that loads from now on, before the page's own scripts.
    pub fn add_init_script(&self, script: &str) {
        self.browser.cdp(
            "Page.addScriptToEvaluateOnNewDocument",
            json!({ "source": script }),
        );
    }

    /// Limits the download speed and adds latency to every request.
    #[allow(dead_code, reason = "only the benchmark uses it")]
    pub fn throttle(&self, bits_per_second: f64, latency_ms: u32) {
        let conditions = json!({
            "offline": false,
            "latency": latency_ms,
            "downloadThroughput": bits_per_second / 8.0,
            "uploadThroughput": -1,
        });
        self.browser.cdp("Network.enable", json!({}));
        self.browser
            .cdp("Network.emulateNetworkConditions", conditions);
    }

    /// Makes the browser save downloads in the given directory without prompting.
    pub fn download_to(&self, directory: &Path) {
        let behavior = json!({ "behavior": "allow", "downloadPath": directory });
        self.browser.cdp("Browser.setDownloadBehavior", behavior);
    }
}
