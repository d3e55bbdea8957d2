# CI runs the same targets. Each target names its needs, and scripts/setup installs the missing ones.

SHELL := bash
WASM := wasm32-unknown-unknown
export PATH := $(CURDIR)/.tools/bin:$(CURDIR)/.tools/node_modules/.bin:$(PATH)

# Without this, Trunk asks the registry whether there is a newer Trunk. It does not accept NO_COLOR=1.
export TRUNK_SKIP_VERSION_CHECK := true
unexport NO_COLOR

# Tests in a browser find their driver by this variable.
DRIVER = CHROMEDRIVER="$${CHROMEDRIVER:-$$(command -v chromedriver)}"
LINTED = RUSTC_WORKSPACE_WRAPPER="$(CURDIR)/scripts/lint"
# A browser waits for a part of its time, so there is one more than there are processors.
BROWSERS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 1)))
JOURNEY = $(LINTED) scripts/slowest --locked --workspace --test journey -- --test-threads $(BROWSERS)
# SLOW=1 or ONLY=NAME includes the end-to-end tests that are too slow for `make test-release`.
SELECTED = $(if $(SLOW)$(ONLY),--include-ignored --skip readme_demo::) $(ONLY)
SHIPPED = HSM_DOJO_DIST="$(CURDIR)/dist" $(JOURNEY)

# The component tests and the page that journeys drive have the same dependencies, so the app is compiled once for both.
COMPONENT_TESTS = --features component-tests

# The PKCS #11 library is tested with real clients, and only on Linux.
PKCS11_CLIENTS = $(if $(filter Linux,$(shell uname)),opensc libp11 python-pkcs11)

.DEFAULT_GOAL := help
.NOTPARALLEL:
.PHONY: help serve build single scorm pkcs11 dist test test-release quick check check-docs test-native test-web test-plain test-shipped audit \
	test-journey test-firefox test-webkit test-opentofu test-java test-valgrind test-long oracle bench fuzz mutants advisories reproducible picture renew clean clean-tools

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# Not in dist/, so that dist/ has only release builds.
serve: ## Serve the web app at http://127.0.0.1:8080/ and rebuild it on every change
	@scripts/setup rust
	@echo 'HSM Dojo will be at http://127.0.0.1:8080/ when the build finishes. Press Ctrl-C to stop.'
	@# The app is compiled while the tools are built.
	@for package in hsm-dojo dojo-jobs; do cargo build --locked --target $(WASM) --package $$package || exit; done & \
		scripts/setup wasm-bindgen trunk || { wait; exit 1; }; wait
	trunk serve --dist target/serve

# The release build contains no path of the machine that built it.
# Cargo separates these options by the character 31, so a path may have blanks.
build: export CARGO_ENCODED_RUSTFLAGS := $(shell printf '%s\037%s\037%s\037%s' --cfg=in_parts '--cfg=sha2_backend_soft="compact"' \
	'--remap-path-prefix=$(or $(CARGO_HOME),$(HOME)/.cargo)/registry/src=' '--remap-path-prefix=$(CURDIR)=')
build: ## Build the web app for release in dist/
	@scripts/setup rust wasm-bindgen trunk wasm-split wasm-opt esbuild openssl
	@# Trunk can't minify the module that imports the chunk loader. scripts/seal replaces that module anyway.
	trunk --log info,trunk::processing::minify=error build --release --dist target/page
	scripts/seal target/page dist

single: build ## Build the web app as a single HTML file, packages/hsm-dojo.html
	@mkdir -p packages
	@scripts/single dist packages/hsm-dojo.html
	@echo 'Created packages/hsm-dojo.html'

# LESSON=activate-linux makes packages of that lesson alone.
scorm: single ## Build SCORM 1.2, SCORM 2004 and cmi5 packages for learning platforms in packages/
	@scripts/setup python
	scripts/scorm packages/hsm-dojo.html packages $(LESSON) <target/page/lessons.jsonl

# The library has its own profile because it must catch panics, and the release profile aborts.
pkcs11: export CARGO_ENCODED_RUSTFLAGS := $(shell printf '%s\037%s' \
	'--remap-path-prefix=$(or $(CARGO_HOME),$(HOME)/.cargo)/registry/src=' '--remap-path-prefix=$(CURDIR)=')
pkcs11: ## Build the PKCS #11 library for Linux, target/release/libcloudhsm_pkcs11.so
	@[ "$$(uname)" = Linux ] || { echo 'The PKCS #11 library can only be built on Linux.' >&2; exit 1; }
	@scripts/setup rust zig
	cargo rustc --locked --profile pkcs11 --package dojo-pkcs11-ffi --crate-type cdylib -- -C linker="$(CURDIR)/scripts/link-old-glibc"
	install -D target/pkcs11/libcloudhsm_pkcs11.so target/release/libcloudhsm_pkcs11.so

dist: single scorm $(if $(PKCS11_CLIENTS),pkcs11) ## Build and smoke-test the release archives, with checksums, in packages/
	@scripts/setup rust static cargo-cyclonedx
	@scripts/dist

# Each stage compiles its code once, and would only pay for what makes a second time faster.
test test-release: export CARGO_INCREMENTAL ?= 0
ifeq ($(shell uname),Linux)
# Huge pages speed up the compiler, especially in a virtual machine.
test test-release: export MALLOC_CONF ?= thp:always,metadata_thp:always
# The headless shell starts faster than the full browser, which the other targets use.
test-release: export HSM_DOJO_CHROMIUM ?= $(shell grep -qs '^ID=debian$$' /etc/os-release && echo /usr/lib/chromium/chromium-headless-shell)
endif

test: ## Lint and test a development build: check, test-native, test-web, and test-plain
	@scripts/setup rust wasm-bindgen trunk openssl cargo-deny shellcheck expect pexpect jq python aws-clients $(PKCS11_CLIENTS) browser
	@scripts/test check test-native -- test-web test-plain

test-release: ## Build and test the web app's release: test-shipped, audit, test-firefox, and test-webkit
	@scripts/setup rust wasm-bindgen trunk wasm-split wasm-opt esbuild openssl python browser headless-shell firefox $(WEBKIT) audits platforms
	@scripts/test build single scorm test-shipped audit test-firefox $(WEBKIT:%=test-%)

quick: export HSM_DOJO_TEST_EFFORT := quick
quick: ## Run the lints and native tests with fewer test cases, for fast feedback
	@scripts/setup rust openssl expect pexpect jq python aws-clients $(PKCS11_CLIENTS)
	cargo fmt --all --check
	$(LINTED) cargo test --locked --workspace

check: ## Check formatting, lints, and dependency licenses and sources
	@scripts/setup rust cargo-deny
	cargo fmt --all --check
	scripts/lint-scripts
	$(LINTED) cargo build --locked --workspace --all-targets
	$(LINTED) cargo build --locked --workspace --test journey --test oracle
	$(LINTED) cargo build --locked --target $(WASM) --bins --test browser $(COMPONENT_TESTS)
	$(LINTED) cargo build --locked --target $(WASM) --package dojo-jobs
	cargo deny --locked --workspace check bans licenses sources

check-docs: ## Build the API docs, and fail on any warning
	@scripts/setup rust
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --workspace --no-deps
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --target $(WASM) --lib --no-deps

test-native: ## Test the simulator and the hsm-dojo command (no browser needed)
	@scripts/setup rust openssl expect pexpect jq python aws-clients $(PKCS11_CLIENTS)
	$(LINTED) scripts/slowest --locked --workspace --lib --bins --test suite
	$(LINTED) cargo test --locked --workspace --doc

test-web: ## Test the web app's components in headless Chromium
	@scripts/setup rust wasm-bindgen browser
	$(DRIVER) CARGO_TARGET_WASM32_UNKNOWN_UNKNOWN_RUNNER=wasm-bindgen-test-runner WASM_BINDGEN_TEST_TIMEOUT=600 \
		$(LINTED) cargo test --locked --target $(WASM) --test browser $(COMPONENT_TESTS) $(ONLY)

test-plain: ## Test activation and signing on a development build in headless Chromium
	@$(MAKE) --no-print-directory test-journey ONLY='reference_walkthroughs_match_browser_output activate_with_cloudhsm_cli_on_linux officer_logs_in_with_two_factor_authentication'

# The browser needs less time for the small build, so the journeys that any build passes run on it too.
test-shipped: scorm ## Test the release build, offline mode, single file and LMS packages in headless Chromium
	@scripts/setup browser platforms
	$(DRIVER) $(SHIPPED) --skip page_audits:: $(SELECTED)

audit: build ## Run axe-core on every page, and Lighthouse, on the release build
	@scripts/setup browser audits
	$(DRIVER) $(SHIPPED) page_audits::

test-firefox: single ## Test both activation lessons and the terminal keys in headless Firefox
	@scripts/setup firefox
	HSM_DOJO_BROWSER=firefox $(SHIPPED) every_browser:: habits:: single_file:: $(if $(SLOW),--include-ignored)

# There is no WebKitGTK for macOS, and Safari cannot be driven without a window and the consent of its user.
ifeq ($(shell uname),Darwin)
test-webkit:
	@echo 'SKIPPED: test-webkit needs WebKitGTK, which is not available on macOS'
else
WEBKIT = webkit
test-webkit: single ## Test both activation lessons in WebKit on a virtual display
	@scripts/setup webkit
	HSM_DOJO_BROWSER=webkit $(SHIPPED) every_browser:: single_file:: $(if $(SLOW),--include-ignored habits::)
endif

test-journey: ## Run the end-to-end tests on a development build (filter with ONLY=NAME)
	@scripts/setup rust wasm-bindgen trunk browser
	$(LINTED) trunk build $(COMPONENT_TESTS) --dist target/plain
	$(DRIVER) HSM_DOJO_DIST="$(CURDIR)/target/plain" $(JOURNEY) --skip shipped:: --skip page_audits:: $(SELECTED)

test-opentofu: ## Create and destroy a cluster with OpenTofu (slow, and needs micromamba)
ifeq ($(shell command -v micromamba),)
	@echo 'SKIPPED: test-opentofu needs micromamba to download OpenTofu'
else
	@scripts/setup rust python aws-clients opentofu
	$(LINTED) cargo test --locked --workspace --test suite -- --ignored serve::clients::opentofu
endif

test-java: ## Sign with the PKCS #11 library through Java's SunPKCS11 provider
	@scripts/setup rust java opensc
	$(LINTED) cargo test --locked --workspace --test suite -- --ignored pkcs11::java::

test-valgrind: ## Run random calls to the PKCS #11 library under Valgrind
	@scripts/setup rust valgrind
	HSM_DOJO_TEST_EFFORT=quick $(LINTED) cargo --config "target.'cfg(all())'.runner = 'valgrind --quiet --error-exitcode=1 --leak-check=full --errors-for-leak-kinds=definite --show-leak-kinds=definite'" \
		test --locked --workspace --test suite c_interface::

test-long: export HSM_DOJO_TEST_EFFORT := full
test-long: SLOW = 1
test-long: check-docs test-native test-opentofu $(if $(PKCS11_CLIENTS),test-java test-valgrind) test-shipped audit test-firefox test-webkit ## Run every randomized case, end-to-end test, and theme audit (slow)
	$(LINTED) cargo test --locked --workspace --test suite -- --ignored serve::protocol::

# The suite compares the lab with a record of these programs, and starts none of them. RENEW=1 records new lines.
oracle: ## Compare the recorded output of bash, jq, openssl and others with this machine's
	@scripts/setup rust jq openssl unix
	cargo test --locked --test oracle $(if $(RENEW),-- --renew)

bench: build $(if $(PKCS11_CLIENTS),pkcs11) ## Benchmark the simulator, the hsm-dojo command, the PKCS #11 library, and the web app
	@scripts/setup browser audits aws-clients $(if $(PKCS11_CLIENTS),opensc softhsm)
	$(DRIVER) HSM_DOJO_DIST="$(CURDIR)/dist" cargo bench --locked

# Findings are in fuzz/artifacts/. The suite runs the same entry points with other input. The stable toolchain has no
# sanitizers, and these targets don't reach any unsafe code.
FUZZ_SECONDS ?= 60
fuzz: ## Fuzz command lines, saved state and key files for FUZZ_SECONDS per target
	@scripts/setup rust cargo-fuzz
	for target in lines lab world files pem; do \
		mkdir -p fuzz/corpus/$$target && \
		cargo fuzz run --sanitizer none $$target fuzz/corpus/$$target fuzz/seeds/$$target -- \
			-max_total_time=$(FUZZ_SECONDS) -timeout=10 -max_len=20000 -dict=fuzz/$$target.dict -print_final_stats=1 || exit 1; \
	done

# The tests must notice each mutant. A survivor needs a reason in .cargo/mutants.toml.
mutants: ## Run mutation tests on changes since MUTANTS_BASE, or on MUTANTS_SAMPLE mutants
	@scripts/setup rust cargo-mutants
	@scripts/mutants

# Not part of `make test`, which must not depend on the network or on the day.
advisories: ## Check dependencies for known vulnerabilities (needs the RustSec database)
	@scripts/setup rust cargo-deny
	@if cargo deny --locked fetch db 2>/dev/null; then cargo deny --frozen --workspace check advisories; \
	else echo 'SKIPPED: advisories could not download the RustSec database'; fi

reproducible: ## Build the last commit twice from scratch and check that the results are identical
	@scripts/setup rust wasm-bindgen trunk wasm-split wasm-opt esbuild openssl
	@scripts/reproducible

picture: build ## Regenerate the README's animated demo
	@scripts/setup browser
	$(DRIVER) $(SHIPPED) --ignored readme_demo::

renew: ## Update the pinned npm and pip tools to their latest versions
	@scripts/renew

clean: ## Remove build output
	rm -rf dist packages target fuzz/target fuzz/corpus fuzz/artifacts

clean-tools: ## Remove the tools installed in .tools/
	rm -rf .tools
