//! Reads counters and histograms in Prometheus's text format. Pure.

use std::collections::BTreeMap;

/// Values by series, which is the name with its labels.
pub(super) struct Metrics(BTreeMap<String, f64>);

impl Metrics {
    pub(super) fn parse(text: &str) -> Self {
        let samples = text
            .lines()
            .filter(|line| !line.starts_with('#'))
            .filter_map(|line| {
                let (series, value) = line.rsplit_once(' ')?;
                Some((series.to_owned(), value.parse().ok()?))
            });
        Self(samples.collect())
    }

    /// The increase of each series.
    pub(super) fn since(mut self, earlier: &Self) -> Self {
        for (series, value) in &mut self.0 {
            *value -= earlier.0.get(series).unwrap_or(&0.0);
        }
        self
    }

    /// The sum over all labels.
    pub(super) fn total(&self, name: &str) -> f64 {
        self.series(name).fold(0.0, |sum, (_, value)| sum + value)
    }

    /// The upper bound of the bucket that contains a quantile, or `None` if the histogram is absent or empty.
    pub(super) fn quantile(&self, name: &str, quantile: f64) -> Option<f64> {
        let (count, name) = (self.total(&format!("{name}_count")), format!("{name}_bucket"));
        let buckets = Vec::from_iter(self.series(&name).filter_map(|(labels, value)| {
            let (bound, _) = labels.rsplit_once("le=\"")?.1.split_once('"')?;
            Some((bound.parse::<f64>().ok()?, value))
        }));
        let within = |limit: f64| -> f64 {
            let matching = buckets.iter().filter(|(bound, _)| *bound == limit);
            matching.map(|(_, value)| value).sum()
        };
        let bounds = buckets.iter().map(|(bound, _)| *bound);
        bounds
            .filter(|bound| count > 0.0 && within(*bound) >= count * quantile)
            .reduce(f64::min)
    }

    /// The labels and values of one metric.
    fn series(&self, name: &str) -> impl Iterator<Item = (&str, f64)> {
        self.0.iter().filter_map(move |(series, value)| {
            let labels = series.strip_prefix(name)?;
            (labels.is_empty() || labels.starts_with('{')).then_some((labels, *value))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_total_covers_all_labels_of_one_name() {
        let metrics = Metrics::parse("# HELP a 1\na{x=\"y z\"} 2\na{x=\"w\"} 3\na_b 7\n");
        assert_eq!([metrics.total("a"), metrics.total("a_b")], [5.0, 7.0]);
    }

    #[test]
    fn a_quantile_ignores_earlier_observations() {
        let histogram = |fast: u32, medium: u32, all: u32| {
            Metrics::parse(&format!(
                "d_bucket{{le=\"2.0\"}} {fast}\nd_bucket{{le=\"10.0\"}} {medium}\nd_bucket{{le=\"+Inf\"}} {all}\nd_count {all}\n"
            ))
        };
        let window = histogram(6, 109, 110).since(&histogram(0, 100, 100));
        let quantiles = [0.5, 0.9, 1.0].map(|quantile| window.quantile("d", quantile).unwrap());
        assert_eq!(quantiles, [2.0, 10.0, f64::INFINITY]);
        assert_eq!(histogram(0, 0, 0).quantile("d", 0.5), None);
        assert_eq!(window.quantile("other", 0.5), None);
    }
}
