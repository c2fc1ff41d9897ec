using System.Globalization;
using ClusterLog.Broker.Foundation.Options;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>
/// A setting as Kafka knows it. Every API accepts this name. Kafka clients see numbers without a unit.
/// </summary>
/// <param name="Name">Kafka's name. If it ends in ".ms", a number without a unit is in milliseconds.</param>
internal sealed record KafkaSetting(string Name)
{
    /// <summary>Java's Long.MAX_VALUE, a common way to write "forever".</summary>
    public const string Forever = "9223372036854775807";

    /// <summary>The longest duration that can be parsed, about 29,000 years.</summary>
    private const long LongestMs = long.MaxValue / TimeSpan.TicksPerMillisecond;

    /// <summary>A second name that Kafka has for the setting.</summary>
    public string? Synonym { get; init; }

    /// <summary>Rewrites values that only Kafka has.</summary>
    public Func<string, string> Normalize { get; init; } = static text => text;

    /// <summary>The number that Kafka clients see instead of <see cref="TopicConfig.Unlimited"/>.</summary>
    public Func<LimitOptions, long> Unlimited { get; init; } = static _ => TopicConfig.Unlimited;

    /// <summary>Rewrites a value that is not a whole number into Kafka's spelling.</summary>
    public Func<string, string> Describe { get; init; } = static text => text;

    /// <summary>For a limit in milliseconds: a number too large for a duration means no limit.</summary>
    public static string ForeverAsUnlimited(string text) => NumberOf(text) > LongestMs ? "-1" : text;

    /// <summary>For milliseconds that cannot be unlimited: a larger number means the longest duration.</summary>
    public static string ForeverAsLongest(string text) =>
        NumberOf(text) > LongestMs ? LongestMs.ToString(CultureInfo.InvariantCulture) : text;

    /// <summary>For a limit that any negative number turns off.</summary>
    public static string NegativeAsUnlimited(string text) => NumberOf(text) < 0 ? "-1" : text;

    /// <summary>Translates a value given under Kafka's name into our own syntax.</summary>
    public string Translate(string text)
    {
        text = Normalize(text);
        var isNumber = text.Length > 0 && text.All(char.IsAsciiDigit);
        return isNumber && Name.EndsWith(".ms", StringComparison.Ordinal) ? text + "ms" : text;
    }

    private static long? NumberOf(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
}
