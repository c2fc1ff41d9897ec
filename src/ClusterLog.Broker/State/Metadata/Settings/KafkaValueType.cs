using System.Globalization;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>The values that Kafka allows for a setting.</summary>
internal sealed class KafkaValueType
{
    /// <summary>The longest string that every version of Kafka's protocol can carry.</summary>
    public const int LengthMax = short.MaxValue;

    private const int ScalarLengthMax = 64;

    private readonly string _expected;
    private readonly Func<string, string?> _normalize;

    private KafkaValueType(ConfigType type, string expected, Func<string, string?> normalize) =>
        (Type, _expected, _normalize) = (type, expected, normalize);

    public static KafkaValueType Boolean { get; } = new(
        ConfigType.Boolean,
        "true or false",
        static text => bool.TryParse(text, out var value) ? (value ? "true" : "false") : null);

    public static KafkaValueType Ratio { get; } = new(
        ConfigType.Double,
        "a number from 0 to 1",
        static text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && value is >= 0 and <= 1 ? text : null);

    public static KafkaValueType Positive { get; } = new(
        ConfigType.Double,
        "a number above 0",
        static text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
            && value > 0 ? text : null);

    public static KafkaValueType Version { get; } = new(
        ConfigType.String,
        "a version such as 3.0-IV1",
        static text => text is [>= '0' and <= '9', ..]
            && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-') ? text : null);

    public static KafkaValueType Policies { get; } = List(
        "a list of 'compact' and 'delete'", static items => items.All(static item => item is "compact" or "delete"));

    public static KafkaValueType Replicas { get; } = List(
        $"* or a list of PARTITION:BROKER of up to {LengthMax} characters",
        static items => items is ["*"] || items.All(IsReplica));

    public ConfigType Type { get; }

    public static KafkaValueType Int(int min, int max = int.MaxValue) => Number(ConfigType.Int, min, max);

    /// <summary>A range, and one more value outside it.</summary>
    public static KafkaValueType IntOr(int other, int min, int max) => new(
        ConfigType.Int,
        $"{other} or a whole number from {min} to {max}",
        text => NormalizeNumber(text, min, max) ?? NormalizeNumber(text, other, other));

    public static KafkaValueType Long(long min = long.MinValue) => Number(ConfigType.Long, min, long.MaxValue);

    public static KafkaValueType Choice(params string[] choices) => new(
        ConfigType.String, $"one of {string.Join(", ", choices)}", text => choices.Contains(text) ? text : null);

    /// <summary>The items of a list value.</summary>
    public static string[] Split(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The normal form of a value, or null if Kafka would reject the value.</summary>
    public string? Normalize(string text) =>
        text.Length <= (Type == ConfigType.List ? LengthMax : ScalarLengthMax) ? _normalize(text.Trim()) : null;

    /// <summary>Why Kafka would reject the value, or null.</summary>
    public string? Refuse(string name, string text) =>
        Normalize(text) is null ? SettingText.MustBe(name, _expected, text) : null;

    private static KafkaValueType Number(ConfigType type, long min, long max) =>
        new(type, $"a whole number from {min} to {max}", text => NormalizeNumber(text, min, max));

    private static KafkaValueType List(string expected, Func<string[], bool> isValid) => new(
        ConfigType.List,
        expected,
        text => Split(text) is var items && isValid(items) ? string.Join(',', items.Distinct()) : null);

    private static string? NormalizeNumber(string text, long min, long max) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value)
        && value >= min && value <= max
            ? value.ToString(CultureInfo.InvariantCulture)
            : null;

    private static bool IsReplica(string item) => item.Split(':') is [_, _] parts
        && parts.All(static part => part.Length > 0 && part.All(char.IsAsciiDigit));
}
