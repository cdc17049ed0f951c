//! Classifies a setting by the last significant word of its name.
//!
//! A word is significant unless it only describes the form of the value: `token_file` is classified by `token`. Each
//! list of words is one string, separated by spaces.

/// What a setting is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A token, password, key or client certificate.
    Credential,
    /// A public value that can change when a credential is renewed: a CA certificate, a session name, or a credential's
    /// ID or path.
    Accessory,
    /// A user name or client ID, which may be issued together with its password.
    User,
    /// A host, port, region, account or similar setting.
    Location,
    /// A role or profile, which selects permissions and can select an account.
    Role,
    /// A tag or label, which the provider copies to its objects.
    Tag,
    /// Anything else.
    Other,
}

/// These words describe the form of a value. The word before them describes its purpose.
const FORMS: &str = "arn b64 base64 content contents data file files id ids json name names override path pem raw \
                     string value wo";
const CREDENTIALS: &str = "accesskey accountkey apikey apitoken assertion auth authorization bearer ca cacert cacerts cert \
                           certificate certificates certs clientcert cookie credential credentials crt fingerprint jwt \
                           keyfile nonce otp pass passcode passphrase passwd password pat privatekey pwd sas secret \
                           secretkey session sig signature sshpass sslcert sslkey sslpassword sslrootcert thumbprint token totp \
                           webhook";
/// These words also denote a credential at the end of a longer word and in the plural, as in `AUTHTOKEN` and
/// `passwords`.
const SUFFIXES: &str = "apikey passwd password secret token";
/// A name that ends with one of these words refers to a credential instead of containing it.
const REFERENCES: &str = "arn file files fingerprint name names path thumbprint";
/// These words name a certificate authority, whose certificate is public.
const AUTHORITIES: &str = "authority ca cacert cacerts pgsslrootcert sslrootcert";
const USERS: &str = "client email login uid user userid username";
const LOCATIONS: &str = "account addr address addresses broker brokers catalog cloud cluster context database datacenter \
                         db dbname domain endpoint endpoints environment host hostaddr hostname hosts ip location namespace \
                         org organization owner partition port project realm region server servers site subdomain \
                         subscription tenancy tenant uri url urls workspace zone";
const ROLES: &str = "profile role";
/// The last words of the arguments that [`is_selector`] accepts.
const SELECTORS: &str = "backend mount name path";
/// After these words, `key` names a key instead of containing one, as in `kms_key`.
const KEY_REFERENCES: &str = "host kms label partition public tag";
/// After these words, the ID of a key is issued with the key and changes with it, as in `access_key_id`.
const ISSUED_KEYS: &str = "access api private";

impl Kind {
    /// Whether the setting selects what a provider changes, or with which permissions.
    pub fn is_destination(self) -> bool {
        matches!(self, Self::Location | Self::Role)
    }

    /// Whether the setting may differ between a plan and its apply.
    pub fn is_renewed(self) -> bool {
        matches!(self, Self::Credential | Self::Accessory)
    }

    /// Classifies the name of an argument, an environment variable, a flag or a field.
    pub fn of_name(name: &str) -> Self {
        let words = words(name);
        match Self::of_words(&words) {
            Self::Credential if is_accessory(&words) => Self::Accessory,
            kind => kind,
        }
    }

    fn of_words(words: &[String]) -> Self {
        let significant = words.iter().rposition(|word| !is_among(FORMS, word));
        let Some((word, earlier)) = significant.and_then(|index| words[..=index].split_last()) else {
            return Self::Other;
        };

        let follows = |list| earlier.last().is_some_and(|previous| is_among(list, previous));
        let is_identifier = words.last().is_some_and(|last| is_among("arn id name", last));

        // The variables of PostgreSQL have no separator, as in PGHOST.
        let is_in =
            |list| is_among(list, word) || word.strip_prefix("pg").is_some_and(|rest| is_among(list, rest));
        let has_suffix = SUFFIXES
            .split(' ')
            .any(|suffix| word.strip_suffix('s').unwrap_or(word).ends_with(suffix));

        match word.as_str() {
            "key" | "keys" if follows(KEY_REFERENCES) => Self::Other,
            "key" if is_identifier && !earlier.is_empty() && !follows(ISSUED_KEYS) => Self::Other,
            "key" | "keys" => Self::Credential,
            "authority" if follows("certificate") => Self::Credential,
            "account" if follows("service") => Self::Role,
            "url" if follows("impersonation") => Self::Role,
            "tags" | "labels" => Self::Tag,
            // A webhook's URL contains its secret. A certificate's URL names the certificate's owner, so it is part of
            // that credential.
            "url" | "uri" if follows("cert webhook") => Self::Credential,
            _ if is_in(CREDENTIALS) || has_suffix => Self::Credential,
            _ if is_in(LOCATIONS) => Self::Location,
            _ if is_in(ROLES) => Self::Role,
            _ if is_in(USERS) => Self::User,
            _ => Self::Other,
        }
    }
}

/// Whether an argument of a data source or an ephemeral resource selects the object that it reads, such as a role in
/// Vault.
pub fn is_selector(name: &str) -> bool {
    words(name).last().is_some_and(|word| is_among(SELECTORS, word))
}

/// The name that describes the member `key` of a block or map.
///
/// This is normally the key itself. The key `value` says nothing about the purpose, so `label` is used instead. `label`
/// is the value of the sibling member `name`, such as `Authorization` in the header `{ name = "Authorization", value =
/// "..." }`. Without a label, the name of the container is used.
pub(crate) fn describing_name<'n>(key: &'n str, label: Option<&'n str>, container: &'n str) -> &'n str {
    match key {
        "value" => label.unwrap_or(container),
        _ => key,
    }
}

/// The kind that a block or map passes on to its members.
#[derive(Clone, Copy, Default)]
pub(crate) enum Parent {
    #[default]
    Neutral,
    /// Its members are credentials unless their names say otherwise.
    Credentials,
    /// All its members have this kind. Its keys are chosen freely, like those of tags, so they say nothing about the
    /// members.
    Uniform(Kind),
}

impl Parent {
    /// Descends into the nested block or map `name`, and returns what it passes on to its own members.
    pub(crate) fn enter(self, name: &str) -> Self {
        match (self, words(name).last().map(String::as_str)) {
            (Self::Uniform(_), _) => self,
            (_, Some("tags" | "labels")) => Self::Uniform(Kind::Tag),
            (_, Some("endpoints")) => Self::Uniform(Kind::Location),
            (_, Some("credential" | "credentials")) => Self::Credentials,
            _ => self,
        }
    }

    /// The kind of the member `name`.
    pub(crate) fn classify(self, name: &str) -> Kind {
        match (self, Kind::of_name(name)) {
            (Self::Uniform(kind), _) => kind,
            (Self::Credentials, Kind::Other) => Kind::Credential,
            (_, kind) => kind,
        }
    }
}

/// Whether the name of a credential denotes a public value that belongs to it: see [`Kind::Accessory`].
fn is_accessory(words: &[String]) -> bool {
    match words {
        // Vault's `secret_id` is a password, and for some providers a session's ID is one too.
        [.., word, last] if last == "id" => !is_among("secret session", word),
        [.., last] if is_among(REFERENCES, last) => true,
        _ => {
            words.iter().any(|word| is_among(AUTHORITIES, word))
                && !words.iter().any(|word| is_among("key password token", word))
        }
    }
}

fn is_among(list: &str, word: &str) -> bool {
    list.split(' ').any(|entry| entry == word)
}

/// Splits a name into lowercase words, at separators and, as in `accessToken`, before a capital letter. Words that
/// consist of digits are dropped.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::with_capacity(name.len());
    let mut is_after_lowercase = false;
    for character in name.chars() {
        if is_after_lowercase && character.is_ascii_uppercase() {
            spaced.push(' ');
        }
        is_after_lowercase = character.is_ascii_lowercase();
        spaced.push(character.to_ascii_lowercase());
    }

    let words = spaced.split(|character: char| !character.is_ascii_alphanumeric());
    let words = words.filter(|word| !word.bytes().all(|byte| byte.is_ascii_digit()));
    words.map(str::to_owned).collect()
}
