//! Functions on IP networks in CIDR notation.
//!
//! As in Terraform, leading zeros in octets are ignored, and IPv4-mapped IPv6 addresses mostly behave like IPv4
//! addresses. Host names are not resolved.

use std::net::{Ipv4Addr, Ipv6Addr};

use ashlar_value::{Dialect, Type, Value};
use dashu_base::UnsignedAbs;
use dashu_int::IBig;

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    builtin::{PURE, RETURNS_STRING, number, text},
    error::NEEDS_OPENTOFU,
};

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "cidrcontains",
        doc: "Returns true if a network contains an address or another network. Both must use the same IP version.",
        only: Some(Dialect::OpenTofu),
        params: &[text("containing_prefix"), text("contained_ip_or_prefix")],
        result: TypeRule::Is(Ty::Bool),
        not_null: false,
        examples: &[
            r#"cidrcontains("100.64.0.0/10", "100.99.3.7")"#,
            r#"cidrcontains("100.64.0.0/10", "100.80.0.0/14")"#,
            r#"!cidrcontains("100.64.0.0/10", "100.0.0.0/8")"#,
            r#"cidrcontains("2001:db8::/32", "2001:db8:7::/56")"#,
            r#"!can(cidrcontains("100.64.0.0/10", "2001:db8::9"))"#,
        ],
        code: Code::Run(cidr_contains),
        ..PURE
    },
    Builtin {
        name: "cidrhost",
        doc: "Returns the IP address of a host number in a network. A negative number counts from the end.",
        params: &[text("prefix"), number("hostnum")],
        examples: &[
            r#"cidrhost("198.51.100.64/26", 5) == "198.51.100.69""#,
            r#"cidrhost("198.51.100.64/26", -2) == "198.51.100.126""#,
            r#"cidrhost("2001:db8:7::/64", 255) == "2001:db8:7::ff""#,
        ],
        code: Code::Run(cidr_host),
        ..RETURNS_STRING
    },
    Builtin {
        name: "cidrnetmask",
        doc: "Returns the netmask of an IPv4 network.",
        params: &[text("prefix")],
        examples: &[r#"cidrnetmask("198.51.100.64/26") == "255.255.255.192""#],
        code: Code::Run(cidr_netmask),
        ..RETURNS_STRING
    },
    Builtin {
        name: "cidrsubnet",
        doc: "Extends a network prefix by `newbits` bits and returns subnet number `netnum`.",
        params: &[text("prefix"), number("newbits"), number("netnum")],
        examples: &[r#"cidrsubnet("203.0.113.0/24", 3, 5) == "203.0.113.160/27""#],
        code: Code::Run(cidr_subnet),
        ..RETURNS_STRING
    },
    CIDR_SUBNETS,
    Builtin {
        doc: "Allocates consecutive subnets in a network. An IPv6 prefix can grow by more than 32 bits.",
        only: Some(Dialect::OpenTofu),
        code: Code::Run(|args| cidr_subnets(args, Dialect::OpenTofu)),
        ..CIDR_SUBNETS
    },
];

const CIDR_SUBNETS: Builtin = Builtin {
    name: "cidrsubnets",
    doc: "Allocates consecutive subnets in a network. Each argument is the number of bits to add to the prefix.",
    only: Some(Dialect::Terraform),
    params: &[text("prefix")],
    variadic: Some(number("newbits")),
    result: TypeRule::Is(Ty::List(&Ty::String)),
    examples: &[r#"cidrsubnets("203.0.113.0/24", 3, 1) == tolist(["203.0.113.0/27", "203.0.113.128/25"])"#],
    code: Code::Run(|args| cidr_subnets(args, Dialect::Terraform)),
    ..PURE
};

const V4_BITS: u32 = 32;
const V6_BITS: u32 = 128;
/// The bits above the IPv4 address in an IPv4-mapped IPv6 address, `::ffff:a.b.c.d`.
const MAPPED_PREFIX: u128 = 0xffff;

/// A network: its first address, of 32 or 128 bits, and the length of its prefix.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Network {
    address: u128,
    bits: u32,
    prefix: u32,
}

impl Network {
    fn new(address: u128, bits: u32, prefix: u32) -> Self {
        Self {
            address,
            bits,
            prefix,
        }
    }

    fn parse(text: &str) -> Option<Self> {
        let (address, prefix) = text.split_once('/')?;
        let (address, bits) = parse_address(address)?;
        let prefix = parse_decimal(prefix).filter(|prefix| *prefix <= bits)?;
        Some(Self::new(address, bits, prefix).masked())
    }

    fn masked(self) -> Self {
        Self {
            address: self.address & !self.host_mask(),
            ..self
        }
    }

    fn host_mask(self) -> u128 {
        low_bits(self.bits - self.prefix)
    }

    fn is_v4(self) -> bool {
        is_v4(self.address, self.bits)
    }

    fn is_mapped(self) -> bool {
        self.bits == V6_BITS && self.is_v4()
    }

    /// The first and last addresses. IPv4 addresses are converted to IPv4-mapped ones, so that both notations of a
    /// network compare equal.
    fn bounds(self) -> [u128; 2] {
        let first = if self.bits == V4_BITS {
            MAPPED_PREFIX << V4_BITS | self.address
        } else {
            self.address
        };
        [first, first | self.host_mask()]
    }

    /// The prefix length after adding `newbits`, if it is valid.
    fn extended_prefix(self, newbits: i64) -> Option<u32> {
        self.prefix
            .checked_add_signed(newbits.try_into().ok()?)
            .filter(|prefix| *prefix <= self.bits)
    }

    /// Sets the bits of `offset` in the address. As in Terraform, a negative result loses its sign.
    fn address_with(self, offset: IBig) -> Result<u128, FuncError> {
        u128::try_from((IBig::from(self.address) | offset).unsigned_abs())
            .ok()
            .filter(|address| *address <= low_bits(self.bits))
            .ok_or_else(|| FuncError::call("the number is too large for the address"))
    }

    /// Formats the network in CIDR notation, using IPv4 notation if it is IPv4-mapped.
    fn to_cidr(self) -> String {
        let prefix = if self.is_mapped() {
            self.prefix.saturating_sub(V6_BITS - V4_BITS)
        } else {
            self.prefix
        };
        format!("{}/{prefix}", format_address(self.address, self.bits))
    }
}

/// Whether an address is IPv4 or IPv4-mapped.
fn is_v4(address: u128, bits: u32) -> bool {
    bits == V4_BITS || address >> V4_BITS == MAPPED_PREFIX
}

fn low_bits(count: u32) -> u128 {
    if count >= 128 { u128::MAX } else { (1 << count) - 1 }
}

/// Parses an unsigned decimal number, ignoring leading zeros.
fn parse_decimal(text: &str) -> Option<u32> {
    if !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    text.parse().ok()
}

fn parse_v4(text: &str) -> Option<u32> {
    let mut octets = text
        .split('.')
        .map(|octet| parse_decimal(octet).filter(|octet| *octet <= 255));
    let mut address = 0;
    for _ in 0..4 {
        let octet = octets.next()??;
        address = address << 8 | octet;
    }
    octets.next().is_none().then_some(address)
}

/// Formats an address, using IPv4 notation if it is IPv4-mapped.
fn format_address(address: u128, bits: u32) -> String {
    if is_v4(address, bits) {
        Ipv4Addr::from(address as u32).to_string()
    } else {
        Ipv6Addr::from(address).to_string()
    }
}

/// Parses an IPv4 or IPv6 address, and returns it with its width in bits.
fn parse_address(text: &str) -> Option<(u128, u32)> {
    match parse_v4(text) {
        Some(address) => Some((address.into(), V4_BITS)),
        None => Some((text.parse::<Ipv6Addr>().ok()?.into(), V6_BITS)),
    }
}

fn network_argument(args: &Args<'_>) -> Result<Network, FuncError> {
    let text = args.text(0)?;
    Network::parse(text).ok_or_else(|| {
        FuncError::call(format!(
            "{} is not in CIDR notation, such as 10.0.0.0/16",
            args.quote(0, text)
        ))
    })
}

fn integer_argument(args: &Args<'_>, index: usize) -> Result<IBig, FuncError> {
    let number = args.number(index)?;
    let whole = if number.is_integer() {
        number.to_big()
    } else {
        None
    };
    whole.ok_or_else(|| FuncError::call(format!("argument {} must be a whole number", index + 1)))
}

fn cidr_contains(args: &Args<'_>) -> Result<Value, FuncError> {
    let outer = network_argument(args)?;
    let text = args.text(1)?;
    let inner = parse_address(text)
        .map(|(address, bits)| Network::new(address, bits, bits))
        .or_else(|| Network::parse(text))
        .ok_or_else(|| {
            FuncError::call(format!(
                "{} is neither an address nor a network in CIDR notation",
                args.quote(1, text)
            ))
        })?;
    if inner.is_v4() != outer.is_v4() {
        return Err(FuncError::call("both arguments must use the same IP version"));
    }

    let [first, last] = outer.bounds();
    let inside = |address| (first..=last).contains(&address) && is_v4(address, V6_BITS) == outer.is_v4();
    Ok(Value::bool(inner.bounds().into_iter().all(inside)))
}

/// The low 64 bits of the magnitude. Terraform ignores the others when it checks host and subnet numbers.
fn low_word(number: &IBig) -> u64 {
    number.unsigned_abs() & u64::MAX
}

fn cidr_host(args: &Args<'_>) -> Result<Value, FuncError> {
    let number = integer_argument(args, 1)?;
    let network = network_argument(args)?;

    let size = IBig::from(network.host_mask()) + IBig::ONE;
    // A number within the network's size selects a host, and a negative one counts from the end. As in Terraform, a
    // larger number is also accepted if its low 64 bits, read as a signed number, are less than the size.
    let host = if (-&size..size.clone()).contains(&number) {
        number & IBig::from(network.host_mask())
    } else if number >= size && IBig::from(low_word(&number).cast_signed()) < size {
        number
    } else {
        let last = args.redact(0, network.host_mask());
        return Err(FuncError::call(format!(
            "hostnum is out of range; the last host number is {last}"
        )));
    };

    // Terraform puts the host number of an IPv4-mapped network in the first four bytes.
    let offset = if network.is_mapped() { host << 96 } else { host };
    let address = network.address_with(offset)?;
    Ok(Value::string(format_address(address, network.bits)))
}

fn cidr_netmask(args: &Args<'_>) -> Result<Value, FuncError> {
    let network = network_argument(args)?;
    if !network.is_v4() {
        return Err(FuncError::call("an IPv4 network is required"));
    }

    let mask = low_bits(network.bits) & !network.host_mask();
    Ok(Value::string(format_address(mask, network.bits)))
}

fn cidr_subnet(args: &Args<'_>) -> Result<Value, FuncError> {
    let newbits = args.int(1)?;
    let number = integer_argument(args, 2)?;
    let network = network_argument(args)?;

    let bits = network.bits;
    let prefix = network.extended_prefix(newbits).ok_or_else(|| {
        FuncError::call(format!(
            "the prefix length plus newbits must be between 0 and {bits}"
        ))
    })?;

    let last = u32::try_from(newbits).map_or(u128::MAX, low_bits);
    if u128::from(low_word(&number)) > last {
        return Err(FuncError::call(format!(
            "netnum must be between 0 and {}; increase newbits for more subnets",
            args.redact(1, last)
        )));
    }

    let address = network.address_with(number << (bits - prefix) as usize)?;
    Ok(Value::string(Network::new(address, bits, prefix).to_cidr()))
}

fn cidr_subnets(args: &Args<'_>, dialect: Dialect) -> Result<Value, FuncError> {
    let network = network_argument(args).map_err(|error| error.at(0))?;
    let bits = network.bits;

    // The offsets of the unallocated addresses. As in Terraform, a network has no free space if it is IPv4-mapped or
    // starts at address zero.
    let mut free = if network.is_mapped() || network.address == 0 {
        0..0
    } else {
        0..network.host_mask() + 1
    };

    let mut allocate = |index| {
        let prefix = subnet_prefix(network, args.int(index)?, dialect).map_err(FuncError::call)?;
        let size = 1 << (bits - prefix);
        let offset = free.start.next_multiple_of(size);
        if !free.contains(&offset) {
            return Err(FuncError::call(
                "the network has no address space left for this subnet",
            ));
        }

        free.start = offset + size;
        let address = network.address + offset;
        Ok(Value::string(Network::new(address, bits, prefix).to_cidr()))
    };

    let subnets = (1..args.len()).map(|index| allocate(index).map_err(|error| error.at(index)));
    Ok(Value::list(Type::String, subnets.collect::<Result<_, _>>()?))
}

/// The prefix length of a subnet that `cidrsubnets` allocates.
fn subnet_prefix(network: Network, newbits: i64, dialect: Dialect) -> Result<u32, String> {
    let bits = network.bits;
    match newbits {
        ..=0 => Err("newbits must be positive".to_owned()),
        33.. if bits == V4_BITS => Err("newbits exceeds the limit of 32".to_owned()),
        33.. if dialect == Dialect::Terraform => Err(format!("adding over 32 bits {NEEDS_OPENTOFU}")),
        _ => network
            .extended_prefix(newbits)
            .ok_or_else(|| format!("the extended prefix would be longer than {bits} bits")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn networks_are_parsed_and_normalized() {
        let check = |text: &str, expected: &str| {
            assert_eq!(
                Network::parse(text).map(Network::to_cidr).as_deref(),
                Some(expected),
                "{text}"
            );
        };
        check("010.1.2.3/16", "10.1.0.0/16");
        check("10.0.0.0/024", "10.0.0.0/24");
        check("fd00::a2:0:0:1/64", "fd00::/64");
        check("2001:db8:0:1:0:0:0:1/128", "2001:db8:0:1::1/128");
        check("::ffff:10.1.0.0/112", "10.1.0.0/16");
        check("::/0", "::/0");
        check("::1.2.3.4/128", "::102:304/128");
        check("1:0:0:2:3:0:0:4/128", "1::2:3:0:0:4/128");
        check("1:0:2:3:4:5:6:7/128", "1:0:2:3:4:5:6:7/128");
        for text in [
            "10.0.0.0",
            "10.0.0.0/33",
            "10.0.0/24",
            "x/1",
            "10.0.0.0/-1",
            "10.0.0.256/8",
            "1.2.3.4.5/8",
            "::/129",
            "/8",
        ] {
            assert_eq!(Network::parse(text), None, "{text}");
        }
    }
}
