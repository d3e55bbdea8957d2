# Run `make help` to list the everyday targets, or `make help-all` for the rest.
#
# `needs.TARGET` lists the tools that a target and its prerequisites use. The `setup` target installs them before
# anything is built, so every missing system package is reported at once.

ifdef HSM_DOJO_STEP_TIMES
SHELL := scripts/time-step
.SHELLFLAGS = --target=$@
else
SHELL := bash
endif
WASM := wasm32-unknown-unknown
LINUX := $(filter Linux,$(shell uname))
export PATH := $(CURDIR)/.tools/bin:$(CURDIR)/.tools/node_modules/.bin:$(PATH)

export TRUNK_SKIP_VERSION_CHECK := true
# Trunk rejects NO_COLOR=1.
unexport NO_COLOR

ifdef LINUX
# Huge pages speed up the compiler, especially in a virtual machine.
export MALLOC_CONF ?= thp:always,metadata_thp:always
endif

# Targets run one at a time, except in `$(MAKE) $(TOGETHER) A B`. That keeps the other processors busy during the
# single-threaded parts of a build.
TOGETHER := --jobs IN_PARALLEL=1
ifndef IN_PARALLEL
.NOTPARALLEL:
endif
MAKEFLAGS += --no-print-directory

# Browsers spend part of their time waiting, so run one more than there are processors.
BROWSERS ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 1)))
E2E = cargo test --locked --package dojo-e2e
JOURNEY = $(E2E) --test journey -- --test-threads $(BROWSERS)
SHIPPED = HSM_DOJO_DIST="$(CURDIR)/dist" $(JOURNEY)
# A quick run leaves out the tests whose names start with `heavy_`.
SKIP_HEAVY = $(if $(filter quick,$(HSM_DOJO_TEST_EFFORT)),-- --skip ::heavy_)
# SLOW=1 or ONLY=NAME includes the journeys that CI leaves out.
SELECTED = $(if $(SLOW)$(ONLY),--include-ignored --skip readme_demo:: --skip screenshots::overwrite) $(ONLY)
OTHER_BROWSER_TESTS = every_browser:: $(if $(SLOW),--include-ignored single_file:: habits::)

# `cargo xtask` with its own target directory, so that it doesn't wait for the tests' lock on target/debug.
XTASK_OPTIONS := --locked --package xtask --target-dir target/xtask
XTASK := cargo run --quiet $(XTASK_OPTIONS) --

# Keeps this machine's paths out of release builds. The separator is character 31, so a path can contain spaces.
REMAP_PATHS := $(shell printf '%s\037%s' \
	'--remap-path-prefix=$(or $(CARGO_HOME),$(HOME)/.cargo)/registry/src=' '--remap-path-prefix=$(CURDIR)=')

.DEFAULT_GOAL := help
.PHONY: help help-all setup serve serve-tools compile-app test test-runner lint test-e2e build compile-release compile-xtask \
	single scorm pkcs11 dist check-code check-repository lesson-list lesson-reference test-lesson test-native test-web \
	test-programs test-journey test-plain compile-journeys test-release test-shipped audit test-firefox test-webkit test-long \
	check-docs check-release test-fast-signing test-browser-runner test-opentofu test-java test-valgrind oracle bench fuzz \
	mutants advisories reproducible picture raise-version save-release renew clean clean-tools

LIST_TARGETS = awk -F ':.*\#\# ' '/^\#\#\# / { printf "%s%s\n", gap, substr($$0, 5); gap = "\n" } \
	/^[a-z0-9-]+:.*\#\# / { printf "  make %-19s %s\n", $$1, $$2 }'

help:
	@sed '/^### Packaging/,$$d' Makefile | $(LIST_TARGETS)
	@printf '\nRun `make help-all` for packaging, partial test runs, occasional checks, and maintenance.\n'

help-all:
	@$(LIST_TARGETS) Makefile

# `make setup GOALS='A B'` installs the tools for targets A and B without running them.
GOALS = $(MAKECMDGOALS)
setup:
	@scripts/setup rust $(foreach goal,$(GOALS),$(needs.$(goal)))

### Everyday commands

# dist/ is reserved for release builds.
serve: setup ## Serve the web app at http://127.0.0.1:8080/ and rebuild it on every change
	@echo 'HSM Dojo will be at http://127.0.0.1:8080/ when the build finishes. Press Ctrl-C to stop.'
	@$(MAKE) $(TOGETHER) serve-tools compile-app
	trunk serve --dist target/serve

serve-tools:
	@scripts/setup wasm-bindgen trunk

compile-app:
	cargo build --locked --target $(WASM) --package hsm-dojo --package dojo-worker

needs.test = browser
test: export HSM_DOJO_TEST_EFFORT ?= $(if $(CI),usual,quick)
test: setup ## Run `cargo test`, then the web app's tests in headless Chromium
	@$(MAKE) $(TOGETHER) test-runner test-native
	@$(MAKE) test-web

test-runner:
	@scripts/setup wasm-bindgen-test-runner

needs.lint = $(needs.check-code)
lint: check-code check-repository ## Check formatting, Clippy's lints, scripts, dependency licenses, and docs

needs.test-e2e = $(needs.test-programs) $(needs.test-plain) $(needs.test-release)
test-e2e: test-programs test-plain test-release ## Run the tests that need outside programs, the release build, or other browsers

needs.build = wasm-bindgen trunk wasm-split wasm-opt esbuild brotli
build: setup ## Build the web app for release in dist/
	@$(MAKE) $(TOGETHER) compile-release compile-xtask
	$(XTASK) seal target/page dist

compile-release: export CARGO_ENCODED_RUSTFLAGS := $(shell printf '%s\037' --cfg=in_parts '--cfg=sha2_backend_soft="compact"')$(REMAP_PATHS)
compile-release:
	@# Trunk can't minify the module that imports the chunk loader. `cargo xtask seal` replaces that module anyway.
	trunk --log info,trunk::processing::minify=error build --release --dist target/page

compile-xtask:
	nice -n 19 cargo build $(XTASK_OPTIONS)

# Otherwise, `setup` would inherit these flags from a release target and use them to compile tools.
setup: export CARGO_ENCODED_RUSTFLAGS :=

### Packaging

needs.single = $(needs.build)
single: build ## Build the web app as a single HTML file, packages/hsm-dojo.html
	@$(XTASK) single dist packages/hsm-dojo.html
	@echo 'Created packages/hsm-dojo.html'

needs.scorm = $(needs.build) python
scorm: single ## Build SCORM and cmi5 packages in packages/ (COURSE=ID, LESSON=ID, or UNAIDED=1)
	scripts/scorm packages/hsm-dojo.html packages $(LESSON) $(if $(COURSE),--course $(COURSE)) \
		$(if $(UNAIDED),--unaided) <target/page/lessons.jsonl

needs.pkcs11 = $(if $(LINUX),zig)
pkcs11: export CARGO_ENCODED_RUSTFLAGS := $(REMAP_PATHS)
pkcs11: setup ## Build the PKCS #11 library for Linux, target/release/libcloudhsm_pkcs11.so
	@[ -n "$(LINUX)" ] || { echo 'The PKCS #11 library can only be built on Linux.' >&2; exit 1; }
	CC="$(CURDIR)/scripts/link-old-glibc" cargo rustc --locked --profile pkcs11 --package dojo-pkcs11-ffi \
		--features dojo-pkcs11-host/fast-signing --crate-type cdylib -- -C linker="$(CURDIR)/scripts/link-old-glibc"
	install -D target/pkcs11/libcloudhsm_pkcs11.so target/release/libcloudhsm_pkcs11.so

needs.dist = $(needs.scorm) $(needs.pkcs11) $(needs.test-programs) static cargo-cyclonedx
dist: scorm $(if $(LINUX),pkcs11) ## Build the release archives in packages/, and test the command and library in them
	@scripts/dist

### Partial test runs

needs.check-code = cargo-deny shellcheck python-linters javascript-linters
check-code: setup ## Check formatting, Clippy's lints, scripts, and dependency licenses
	cargo fmt --all --check
	scripts/lint-scripts
	cargo deny --locked --workspace check bans licenses sources
	cargo clippy --locked --workspace --features dojo-e2e/bench --all-targets -- -D warnings
	@# --all-targets omits the tests that have `test = false`.
	cargo clippy --locked --workspace --features dojo-e2e/bench --test '*' -- -D warnings
	cargo clippy --locked --target $(WASM) --package hsm-dojo --package dojo-worker --bins --test browser -- -D warnings

# Without --package, this reuses what `cargo test` compiled.
check-repository: setup ## Check the docs' links and tables, citations, and the project's own lint rules
	cargo test --quiet --locked --test repository

lesson-list: setup ## Regenerate the lists in docs/lessons.md from the manifest
	RENEW=1 cargo test --quiet --locked --test repository lesson_list::

lesson-reference: setup ## Regenerate the lists in docs/lesson-reference.md from the lesson schema
	RENEW=1 cargo test --quiet --locked --test repository lesson_reference::

test-lesson: lesson-list ## Run the lesson tests, with the slowest limited to one lesson (ONLY=ID)
	$(if $(ONLY),HSM_DOJO_LESSON=$(ONLY)) cargo test --locked --test suite lessons::

test-native: setup ## Run `cargo test`
	cargo test --locked $(SKIP_HEAVY)

needs.test-web = browser wasm-bindgen-test-runner
test-web: setup ## Test the web app's components in headless Chromium (filter with ONLY=NAME)
	cargo test --locked --package hsm-dojo --target $(WASM) --test browser $(ONLY) $(SKIP_HEAVY)

needs.test-programs = curl openssl expect pexpect jq aws-clients $(if $(LINUX),opensc libp11 python-pkcs11 pytest)
test-programs: setup ## Test against real OpenSSL, jq, expect, boto3, and PKCS #11 clients (ONLY=NAME)
	$(E2E) $(ONLY)

needs.test-journey = wasm-bindgen trunk browser
test-journey: setup ## Run the browser journeys on a development build (ONLY=NAME)
	trunk build --dist target/plain
	HSM_DOJO_DIST="$(CURDIR)/target/plain" $(JOURNEY) --skip shipped:: --skip page_audits:: $(SELECTED)

needs.test-plain = $(needs.test-journey)
test-plain: ## Run only the CMU activation and a signing journey on a development build
	@$(MAKE) test-journey ONLY='reference_walkthroughs_match_browser_output officer_logs_in_with_two_factor_authentication'

compile-journeys: setup
	$(E2E) --no-run --test journey

# Debian's headless shell starts faster than the full browser, which the other targets use.
needs.test-release = $(needs.test-shipped) $(needs.audit) $(needs.test-firefox) $(needs.test-webkit) headless-shell
test-release: export HSM_DOJO_CHROMIUM ?= $(shell ls /usr/lib/chromium/chromium-headless-shell 2>/dev/null)
test-release: test-shipped audit test-firefox test-webkit ## Run the next four targets, which test the release build

needs.test-shipped = $(needs.scorm) browser platforms
test-shipped: scorm ## Run the journeys in Chromium, including offline mode and packages (ONLY=NAME)
	$(SHIPPED) --skip page_audits:: $(SELECTED)

needs.audit = $(needs.build) browser audits
audit: build ## Run axe-core on every page (SLOW=1 adds every theme, and Lighthouse)
	$(if $(SLOW),HSM_DOJO_TEST_EFFORT=full) $(SHIPPED) page_audits:: $(if $(SLOW),--include-ignored)

needs.test-firefox = $(needs.build) firefox
test-firefox: single ## Test the CMU activation in headless Firefox (SLOW=1 adds more)
	HSM_DOJO_BROWSER=firefox $(SHIPPED) $(OTHER_BROWSER_TESTS)

# Safari isn't an alternative on macOS, because driving it needs a window and the user's permission.
ifdef LINUX
needs.test-webkit = $(needs.build) webkit
test-webkit: single ## Test the CMU activation in WebKit on a virtual display (SLOW=1 adds more)
	HSM_DOJO_BROWSER=webkit $(SHIPPED) $(OTHER_BROWSER_TESTS)
else
test-webkit:
	@echo 'SKIPPED: test-webkit needs WebKitGTK on Linux'
endif

### Occasional checks

LONG_TESTS = check-docs check-release test-native test-programs test-fast-signing test-browser-runner test-opentofu \
	$(if $(LINUX),test-java test-valgrind) test-shipped audit test-firefox test-webkit
needs.test-long = $(foreach target,$(LONG_TESTS),$(needs.$(target)))
test-long: export HSM_DOJO_TEST_EFFORT := full
test-long: SLOW = 1
test-long: $(LONG_TESTS) ## Run every random case, journey, and theme audit, and the next seven targets
	cargo test --locked --test suite -- --ignored serve::protocol::

check-docs: setup ## Build the API docs, and fail on any warning
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --no-deps
	RUSTDOCFLAGS='-D warnings' cargo doc --locked --package hsm-dojo --target $(WASM) --lib --no-deps

check-release: setup ## Check that the whole workspace compiles with the release profile
	cargo check --locked --release --workspace

test-fast-signing: setup ## Lint and test the signing code that only `make pkcs11` includes
	cargo clippy --locked --package dojo-jobs --features fast-signing --all-targets -- -D warnings
	cargo test --locked --package dojo-jobs --features fast-signing --lib

needs.test-browser-runner = $(needs.test-web)
test-browser-runner: setup ## Check that a failed browser test doesn't affect the others
	$(E2E) --test programs -- --ignored tooling::browser_runner::

# In CI, a missing micromamba is an error instead of a reason to skip the test.
ifneq ($(CI)$(shell type -P micromamba || true),)
needs.test-opentofu = aws-clients opentofu
test-opentofu: setup ## Create and destroy a cluster with OpenTofu (needs micromamba)
	$(E2E) --test programs -- --ignored serve::clients::opentofu
else
test-opentofu:
	@echo 'SKIPPED: test-opentofu needs micromamba to download OpenTofu'
endif

needs.test-java = java opensc openssl
test-java: setup ## Sign with the PKCS #11 library through Java's SunPKCS11 provider
	$(E2E) --test programs -- --ignored pkcs11::java::

VALGRIND = valgrind --quiet --error-exitcode=1 --leak-check=full --errors-for-leak-kinds=definite --show-leak-kinds=definite
needs.test-valgrind = valgrind
test-valgrind: setup ## Run random calls to the PKCS #11 library under Valgrind
	HSM_DOJO_TEST_EFFORT=quick cargo --config "target.'cfg(all())'.runner = '$(VALGRIND)'" \
		test --locked --package dojo-pkcs11-ffi --test suite

needs.oracle = jq openssl unix
oracle: setup ## Compare recorded Bash, jq, and OpenSSL output with this machine's (RENEW=1 updates it)
	$(E2E) --test oracle $(if $(RENEW),-- --renew)

needs.bench = $(needs.audit) $(needs.pkcs11) aws-clients $(if $(LINUX),opensc softhsm)
bench: build $(if $(LINUX),pkcs11) ## Benchmark the hsm-dojo command, the PKCS #11 library, and the web app
	HSM_DOJO_DIST="$(CURDIR)/dist" cargo bench --locked --package dojo-e2e --features bench

# Findings go in fuzz/artifacts/. The stable toolchain has no sanitizers, and these targets don't reach any unsafe code.
FUZZ_SECONDS ?= 60
needs.fuzz = cargo-fuzz
fuzz: setup ## Fuzz command lines, saved state, key files, and runbooks for FUZZ_SECONDS per target
	for target in lines lab world files pem runbook; do \
		mkdir -p fuzz/corpus/$$target && \
		cargo fuzz run --sanitizer none $$target fuzz/corpus/$$target fuzz/seeds/$$target -- \
			-max_total_time=$(FUZZ_SECONDS) -timeout=10 -max_len=20000 -dict=fuzz/$$target.dict -print_final_stats=1 || exit 1; \
	done

needs.mutants = cargo-mutants
mutants: setup ## Run mutation tests on changes since MUTANTS_BASE, or on MUTANTS_SAMPLE mutants
	@scripts/mutants

# This isn't part of `make lint` because its result can change without a commit.
needs.advisories = cargo-deny
advisories: setup ## Check dependencies for known vulnerabilities (needs the RustSec database)
	@if cargo deny --locked fetch db 2>/dev/null; then cargo deny --frozen --workspace check advisories; \
	else echo 'SKIPPED: advisories could not download the RustSec database'; fi

needs.reproducible = $(needs.build)
reproducible: setup ## Build the last commit twice from scratch and check that the results are identical
	@scripts/reproducible

### Maintenance

needs.picture = $(needs.build) browser
picture: build ## Regenerate the README's animated demo and every screenshot in docs/
	$(SHIPPED) --include-ignored readme_demo:: screenshots::

raise-version: setup ## Number the next release in Cargo's files and the changelog (PART=minor)
	$(XTASK) raise-version $(if $(PART),--part $(PART)) "$$(date -u +%F)"

save-release: setup ## Record the last commit's names, and its sample results and labs, as released
	@git diff --quiet HEAD || { echo 'Commit your changes first. The samples are named after the commit.' >&2; exit 1; }
	@# This fails if the changelog has changes that don't have a version yet.
	$(XTASK) notes >/dev/null
	@# Selecting packages would change their features, and Cargo would compile them again.
	HSM_DOJO_SAVE_RELEASE=1 cargo test --quiet --locked --tests -- released_command_line released::output_fields released::routes
	cargo test --locked --test suite -- --ignored released::
	for kind in results course-results partway-labs practice-labs; do \
		gzip --no-name --best <target/tmp/$$kind.jsonl >tests/samples/$$kind/$$(git rev-parse --short=8 HEAD).jsonl.gz || exit 1; \
	done
	$(XTASK) record --save

needs.renew = npm uv
renew: setup ## Update the pinned npm and pip tools to their latest versions
	@scripts/renew

clean: ## Remove build output
	rm -rf dist packages target fuzz/target fuzz/corpus fuzz/artifacts

clean-tools: ## Remove the tools installed in .tools/
	rm -rf .tools
