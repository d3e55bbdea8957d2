//! Parses compound commands, such as `if` and `for`, and function definitions.

use super::{
    ParseError, ParseResult, Parser, Version,
    lexer::WordKind,
    lists::{CASE_TERMINATORS, CLOSING_WORDS},
    syntax::{CaseBranch, Command, CommandKind, List},
};

impl Parser<'_> {
    pub(super) fn command(&mut self) -> ParseResult<Command> {
        if self.at_compound_command() {
            self.compound_command()
        } else if self.eat("function") {
            self.function_after_keyword()
        } else if self.at("coproc") {
            Err(ParseError::Unsupported("coproc"))
        } else if self.at_any(&CLOSING_WORDS) || self.at("!") {
            Err(self.unexpected())
        } else {
            self.simple_command()
        }
    }

    pub(super) fn at_compound_command(&mut self) -> bool {
        self.at_any(&[
            "(", "{", "[[", "if", "while", "until", "for", "select", "case",
        ])
    }

    fn function_after_keyword(&mut self) -> ParseResult<Command> {
        let name = self.expect_word(WordKind::Plain)?;
        let start = self.cursor.position();
        if self.at("(") && !self.cursor.at("((") {
            self.cursor.advance();
            // In Bash 5.2, the parenthesis can also start the body.
            if self.version == Version::V5_2 && !self.at(")") {
                self.cursor.rewind(start);
            } else {
                self.expect(")")?;
            }
        }
        self.function_body(name)
    }

    pub(super) fn function_body(&mut self, name: String) -> ParseResult<Command> {
        if name.bytes().all(|byte| byte.is_ascii_digit()) {
            self.warn_in(Version::V4_2, "a number as a function's name");
        }
        let line = self.cursor.line;
        self.skip_newlines();
        Ok(Command {
            line,
            kind: CommandKind::Function(name, Box::new(self.compound_command()?)),
            redirects: Vec::new(),
        })
    }

    fn compound_command(&mut self) -> ParseResult<Command> {
        let first_line = self.cursor.line;
        self.check_before_document_body();
        let kind = self.compound_body()?;
        let is_expression = matches!(kind, CommandKind::Arithmetic(_) | CommandKind::Condition(_));
        let line = if is_expression || matches!(kind, CommandKind::Subshell(_)) {
            self.cursor.line
        } else {
            first_line
        };
        let mut redirects = Vec::new();
        while let Some(redirect) = self.redirect()? {
            redirects.push(redirect);
        }

        // A word such as `then` can directly follow most compound commands.
        let needs_separator =
            !redirects.is_empty() || (is_expression && self.version == Version::V4_2);
        if needs_separator && !self.at_word_end() {
            return Err(self.unexpected());
        }
        Ok(Command {
            line,
            kind,
            redirects,
        })
    }

    fn compound_body(&mut self) -> ParseResult<CommandKind> {
        if let Some(expression) = self.arithmetic()? {
            Ok(CommandKind::Arithmetic(expression))
        } else if self.eat("(") {
            self.list_through(")").map(CommandKind::Subshell)
        } else if self.eat("{") {
            self.list_through("}").map(CommandKind::Group)
        } else if self.eat("[[") {
            self.condition().map(CommandKind::Condition)
        } else if self.eat("if") {
            self.if_command()
        } else if self.eat("while") {
            self.while_loop(true)
        } else if self.eat("until") {
            self.while_loop(false)
        } else if self.eat("for") {
            self.for_loop()
        } else if self.eat("select") {
            self.reject("select");
            self.for_loop()
        } else {
            self.expect("case")?;
            self.case_command()
        }
    }

    /// Consumes `((...))` and returns its contents. Consumes nothing if the parentheses open two
    /// subshells, as in `((a); b)`.
    fn arithmetic(&mut self) -> ParseResult<Option<String>> {
        self.skip_spaces();
        let start = self.cursor.position();
        if !self.cursor.at("((") || self.nested_subshells.contains(&start.offset) {
            return Ok(None);
        }
        self.cursor.advance();
        self.skip_brackets('(', ')')?;
        let is_arithmetic = self.cursor.eat(")");
        let text = self.cursor.text_since(start);
        if is_arithmetic {
            self.check_text_in_substitution(&text);
            return Ok(Some(text[2..text.len() - 2].to_owned()));
        }

        // Bash loses track of lines when it rereads the text.
        if self.cursor.at("\n") || (text.contains('\n') && text.contains("<<")) {
            self.warn("this line break in subshells that open with ((");
        }
        self.nested_subshells.insert(start.offset);
        self.cursor.rewind(start);
        Ok(None)
    }

    fn if_command(&mut self) -> ParseResult<CommandKind> {
        let mut branches = Vec::new();
        while branches.is_empty() || self.eat("elif") {
            let documents = self.documents_in_substitution();
            let condition = self.list_through("then")?;
            if self.documents_in_substitution() > documents {
                let feature = "a here-document in an if condition inside a substitution";
                self.warn_in(Version::V5_2, feature);
            }
            branches.push((condition, self.list()?));
        }
        let otherwise = if self.eat("else") {
            self.list()?
        } else {
            List::new()
        };
        self.expect("fi")?;
        Ok(CommandKind::If {
            branches,
            otherwise,
        })
    }

    fn while_loop(&mut self, needs_success: bool) -> ParseResult<CommandKind> {
        Ok(CommandKind::While {
            needs_success,
            condition: self.list_through("do")?,
            body: self.list_through("done")?,
        })
    }

    fn for_loop(&mut self) -> ParseResult<CommandKind> {
        if self.at("(") && self.cursor.eat("((") {
            let header = self
                .counted_header()
                .map_err(|error| error.inside("for (( … ))"))?;
            self.eat(";");
            return Ok(CommandKind::CountedFor(header, self.for_body()?));
        }

        let variable = self.expect_word(WordKind::Plain)?;
        if self.at("{") {
            return Err(self.unexpected());
        }
        let mut words = None;
        if !self.eat(";") {
            self.skip_newlines();
            if self.eat("in") {
                if self.at("esac") {
                    self.warn("an unquoted esac as a loop's first word");
                }
                let words = words.insert(Vec::new());
                while let Some(word) = self.word(WordKind::Plain)? {
                    words.push(word);
                }
                self.eat(";");
            }
        }
        Ok(CommandKind::For {
            variable,
            words,
            body: self.for_body()?,
        })
    }

    fn counted_header(&mut self) -> ParseResult<[String; 3]> {
        Ok([
            self.counted_expression(";")?,
            self.counted_expression(";")?,
            self.counted_expression("))")?,
        ])
    }

    /// Reads one of the expressions in `for ((...))`, and then `end`.
    fn counted_expression(&mut self, end: &str) -> ParseResult<String> {
        let start = self.cursor.position();
        while !self.cursor.at(end) {
            match self.cursor.peek() {
                None | Some(';' | ')') => return Err(self.unexpected()),
                Some('(') => self.skip_brackets('(', ')')?,
                Some(_) => self.skip_unit()?,
            }
        }
        let expression = self.cursor.text_since(start);
        self.cursor.eat(end);
        self.check_text_in_substitution(&expression);
        if expression.contains(';') {
            self.warn_in(Version::V4_2, "a nested ; in for (( … ))");
        }
        Ok(expression)
    }

    fn for_body(&mut self) -> ParseResult<List> {
        self.skip_newlines();
        if self.eat("{") {
            return self.list_through("}");
        }
        self.expect("do")?;
        self.list_through("done")
    }

    fn case_command(&mut self) -> ParseResult<CommandKind> {
        if let Some(substitution) = &mut self.substitution {
            substitution.has_case = true;
        }
        let word = self.expect_word(WordKind::Plain)?;
        self.skip_newlines();
        self.expect("in")?;
        self.skip_newlines();

        let mut branches = Vec::new();
        while !self.eat("esac") {
            let patterns = self.case_patterns()?;
            let body = self.optional_list()?;
            let terminator = match CASE_TERMINATORS.into_iter().find(|it| self.eat(it)) {
                Some(terminator) => terminator,
                None if self.at("esac") => ";;",
                None => return Err(self.unexpected()),
            };
            self.skip_newlines();
            branches.push(CaseBranch {
                patterns,
                body,
                terminator,
            });
        }
        if branches.is_empty() && self.substitution.is_some() {
            self.warn_in(Version::V4_2, "an empty case inside a substitution");
        }
        Ok(CommandKind::Case(word, branches))
    }

    fn case_patterns(&mut self) -> ParseResult<Vec<String>> {
        self.eat("(");
        let mut patterns = Vec::new();
        while patterns.is_empty() || self.eat("|") {
            // Bash can take these for the end of the command or of an enclosing group.
            if self.at_any(&["}", "esac"]) {
                self.warn("an unquoted } or esac as a case pattern");
            }
            patterns.push(self.expect_word(WordKind::Plain)?);
        }
        self.expect(")")?;
        Ok(patterns)
    }
}
