//! Functions on IP networks in CIDR notation.
//!
//! As in Terraform, leading zeros in octets are ignored, and IPv4-mapped IPv6 addresses mostly behave like IPv4
//! addresses. Host names are not resolved.

use std::net::{Ipv4Addr, Ipv6Addr};

use ashlar_value::{Dialect, Number, Type, Value};
use dashu_base::UnsignedAbs;
use dashu_int::{IBig, UBig};

use crate::{
    Args, Builtin, Code, FuncError, Ty, TypeRule,
    builtin::{PURE, RETURNS_STRING, number, text},
};

/// The maximum number of bits that `cidrsubnets` adds to a prefix.
const MAX_NEW_BITS: i64 = 32;

pub(crate) const TABLE: &[Builtin] = &[
    Builtin {
        name: "cidrcontains",
        doc: "Returns true if a network contains an address or another network. Both must use the same IP version.",
        only: Some(Dialect::OpenTofu),
        params: &[text("containing_prefix"), text("contained_ip_or_prefix")],
        result: TypeRule::Is(Ty::Bool),
        not_null: false,
        examples: &[
            r#"cidrcontains("192.168.2.0/20", "192.168.2.1")"#,
            r#"cidrcontains("192.168.2.0/20", "192.168.2.0/22")"#,
            r#"!cidrcontains("192.168.2.0/20", "192.126.2.0/18")"#,
            r#"cidrcontains("fe80::/48", "fe80:0:0:ffff::/64")"#,
            r#"!can(cidrcontains("10.0.0.0/8", "fe80::1"))"#,
        ],
        code: Code::Run(cidr_contains),
        ..PURE
    },
    Builtin {
        name: "cidrhost",
        doc: "Returns the IP address of a host number in a network. A negative number counts from the end.",
        params: &[text("prefix"), number("hostnum")],
        examples: &[
            r#"cidrhost("10.12.112.0/20", 16) == "10.12.112.16""#,
            r#"cidrhost("10.12.112.0/20", -1) == "10.12.127.255""#,
            r#"cidrhost("fd00:fd12:3456:7890:00a2::/72", 34) == "fd00:fd12:3456:7890::22""#,
        ],
        code: Code::Run(cidr_host),
        ..RETURNS_STRING
    },
    Builtin {
        name: "cidrnetmask",
        doc: "Returns the netmask of an IPv4 network.",
        params: &[text("prefix")],
        examples: &[r#"cidrnetmask("172.16.0.0/12") == "255.240.0.0""#],
        code: Code::Run(cidr_netmask),
        ..RETURNS_STRING
    },
    Builtin {
        name: "cidrsubnet",
        doc: "Extends a network prefix by `newbits` bits and returns subnet number `netnum`.",
        params: &[text("prefix"), number("newbits"), number("netnum")],
        examples: &[r#"cidrsubnet("172.16.0.0/12", 4, 2) == "172.18.0.0/16""#],
        code: Code::Run(cidr_subnet),
        ..RETURNS_STRING
    },
    Builtin {
        name: "cidrsubnets",
        doc: "Allocates consecutive subnets in a network. Each argument is the number of bits to add to the prefix.",
        params: &[text("prefix")],
        variadic: Some(number("newbits")),
        result: TypeRule::Is(Ty::List(&Ty::String)),
        examples: &[
            r#"cidrsubnets("10.1.0.0/16", 4, 4, 8) == tolist(["10.1.0.0/20", "10.1.16.0/20", "10.1.32.0/24"])"#,
        ],
        code: Code::Run(cidr_subnets),
        ..PURE
    },
];

/// A network: its first address, of 32 or 128 bits, and the length of its prefix.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Network {
    address: u128,
    bits: u32,
    prefix: u32,
}

impl Network {
    fn parse(text: &str) -> Option<Self> {
        let (address, prefix) = text.split_once('/')?;
        let (address, bits) = parse_address(address)?;
        let prefix = parse_decimal(prefix).filter(|prefix| *prefix <= bits)?;
        Some(
            Self {
                address,
                bits,
                prefix,
            }
            .masked(),
        )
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
        is_v4((self.address, self.bits))
    }

    /// Whether the network contains the address. IPv4-mapped networks and addresses count as IPv4.
    fn contains(self, address: (u128, u32)) -> bool {
        if !self.is_v4() {
            return !is_v4(address) && address.0 & !self.host_mask() == self.address;
        }
        let netmask = (!self.host_mask() & low_bits(32)) as u32;
        is_v4(address) && address.0 as u32 & netmask == self.address as u32 & netmask
    }

    /// Formats the network in CIDR notation, using IPv4 notation if it is IPv4-mapped.
    fn to_cidr(self) -> String {
        let prefix = if self.is_v4() && self.bits == 128 {
            self.prefix.saturating_sub(96)
        } else {
            self.prefix
        };
        format!("{}/{prefix}", format_address(self.address, self.bits))
    }
}

/// Whether an address is IPv4 or IPv4-mapped.
fn is_v4((address, bits): (u128, u32)) -> bool {
    bits == 32 || address >> 32 == 0xffff
}

fn low_bits(count: u32) -> u128 {
    if count >= 128 { u128::MAX } else { (1 << count) - 1 }
}

/// Parses an unsigned decimal number, ignoring leading zeros.
fn parse_decimal(text: &str) -> Option<u32> {
    (!text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit()))
        .then(|| text.parse().ok())
        .flatten()
}

fn parse_v4(text: &str) -> Option<u32> {
    let mut octets = text
        .split('.')
        .map(|octet| parse_decimal(octet).filter(|octet| *octet <= 255));
    let mut address = 0;
    for _ in 0..4 {
        address = address << 8 | octets.next()??;
    }
    octets.next().is_none().then_some(address)
}

/// Formats an address, using IPv4 notation if it is IPv4-mapped.
fn format_address(address: u128, bits: u32) -> String {
    if is_v4((address, bits)) {
        Ipv4Addr::from(address as u32).to_string()
    } else {
        Ipv6Addr::from(address).to_string()
    }
}

/// Parses an IPv4 or IPv6 address, and returns it with its width in bits.
fn parse_address(text: &str) -> Option<(u128, u32)> {
    match parse_v4(text) {
        Some(address) => Some((address.into(), 32)),
        None => Some((text.parse::<Ipv6Addr>().ok()?.into(), 128)),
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
    let number = Some(args.number(index)?).filter(|number| number.is_integer());
    number
        .and_then(Number::to_big)
        .ok_or_else(|| FuncError::call(format!("argument {} must be a whole number", index + 1)))
}

/// Computes `network.address | number << shift`, and fails if the result is wider than the address. As in Terraform, a
/// negative number is sign-extended and the absolute value of the result is used.
fn insert_bits(network: Network, number: IBig, shift: u32) -> Result<u128, FuncError> {
    let inserted = (number << shift as usize) | IBig::from(network.address);
    u128::try_from(inserted.unsigned_abs())
        .ok()
        .filter(|address| *address <= low_bits(network.bits))
        .ok_or_else(|| FuncError::call("the number is too large for the address"))
}

fn cidr_contains(args: &Args<'_>) -> Result<Value, FuncError> {
    let network = network_argument(args)?;
    let text = args.text(1)?;
    let (first, last) = match (parse_address(text), Network::parse(text)) {
        (Some(address), _) => (address, address),
        (None, Some(inner)) => (
            (inner.address, inner.bits),
            (inner.address | inner.host_mask(), inner.bits),
        ),
        (None, None) => {
            return Err(FuncError::call(format!(
                "{} is neither an address nor a network in CIDR notation",
                args.quote(1, text)
            )));
        }
    };
    if is_v4(first) != network.is_v4() {
        return Err(FuncError::call("both arguments must use the same IP version"));
    }
    Ok(Value::bool(network.contains(first) && network.contains(last)))
}

fn cidr_host(args: &Args<'_>) -> Result<Value, FuncError> {
    let number = integer_argument(args, 1)?;
    let network = network_argument(args)?;
    let last = IBig::from(network.host_mask());
    // Terraform checks only the low 64 bits, as a signed integer, so it accepts some numbers that are out of range.
    let (number, checked) = if number < IBig::ZERO {
        let checked = -&number - 1;
        (&last + number + 1, checked)
    } else {
        let low = u64::try_from(&number & IBig::from(u64::MAX)).unwrap_or(u64::MAX);
        (number, IBig::from(low.cast_signed()))
    };
    if checked > last {
        let message = format!(
            "hostnum is out of range; the last host number is {}",
            args.redact(0, last)
        );
        return Err(FuncError::call(message));
    }
    // Terraform treats an IPv4-mapped address as 32 bits wide, which shifts the host number by 96 bits.
    let shift = if network.is_v4() { network.bits - 32 } else { 0 };
    Ok(Value::string(format_address(
        insert_bits(network, number, shift)?,
        network.bits,
    )))
}

fn cidr_netmask(args: &Args<'_>) -> Result<Value, FuncError> {
    let network = network_argument(args)?;
    if !network.is_v4() {
        return Err(FuncError::call("an IPv4 network is required"));
    }
    Ok(Value::string(format_address(
        low_bits(network.bits) & !network.host_mask(),
        network.bits,
    )))
}

fn cidr_subnet(args: &Args<'_>) -> Result<Value, FuncError> {
    let new_bits = args.int(1)?;
    let number = integer_argument(args, 2)?;
    let network = network_argument(args)?;
    let prefix = i64::from(network.prefix).saturating_add(new_bits);
    let prefix = u32::try_from(prefix)
        .ok()
        .filter(|prefix| *prefix <= network.bits)
        .ok_or_else(|| {
            FuncError::call(format!(
                "the prefix length plus newbits must be between 0 and {}",
                network.bits
            ))
        })?;
    // As in Terraform, only the low 64 bits of the absolute value are checked.
    let low = number.clone().unsigned_abs() & UBig::from(u64::MAX);
    let max = u32::try_from(new_bits).map_or(u128::MAX, low_bits);
    if low > UBig::from(max) {
        return Err(FuncError::call(format!(
            "netnum must be between 0 and {}; increase newbits for more subnets",
            args.redact(1, max)
        )));
    }
    let address = insert_bits(network, number, network.bits - prefix)?;
    Ok(Value::string(
        Network {
            address,
            prefix,
            ..network
        }
        .to_cidr(),
    ))
}

fn cidr_subnets(args: &Args<'_>) -> Result<Value, FuncError> {
    let network = network_argument(args).map_err(|error| error.at(0))?;
    let mut subnets = Vec::with_capacity(args.len() - 1);
    // As in Terraform, networks that start at address zero or are IPv4-mapped have no subnets.
    let usable = network.address > 0 && !(network.is_v4() && network.bits == 128);
    // The first unallocated address, or `None` if the address space is exhausted.
    let mut free = usable.then_some(network.address);
    for index in 1..args.len() {
        let new_bits = args.int(index).map_err(|error| error.at(index))?;
        if new_bits < 1 {
            return Err(FuncError::argument(
                index,
                "the prefix must be extended by at least one bit",
            ));
        }
        if new_bits > MAX_NEW_BITS {
            let message = format!("the prefix may not be extended by more than {MAX_NEW_BITS} bits");
            return Err(FuncError::argument(index, message));
        }
        let prefix = network.prefix + new_bits as u32;
        if prefix > network.bits {
            let bits = network.bits;
            return Err(FuncError::argument(
                index,
                format!("the extended prefix would be longer than {bits} bits"),
            ));
        }
        let next = free.and_then(|free| {
            let subnet = Network {
                address: free,
                prefix,
                ..network
            };
            let rounded = free.checked_add(subnet.host_mask())?;
            Some(
                Network {
                    address: rounded,
                    ..subnet
                }
                .masked(),
            )
        });
        let next = next.filter(|next| {
            next.address <= low_bits(network.bits) && next.address & !network.host_mask() == network.address
        });
        let Some(next) = next else {
            return Err(FuncError::argument(
                index,
                "the network has no address space left for this subnet",
            ));
        };
        free = next
            .address
            .checked_add(next.host_mask())
            .and_then(|last| last.checked_add(1));
        subnets.push(Value::string(next.to_cidr()));
    }
    Ok(Value::list(Type::String, subnets))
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
