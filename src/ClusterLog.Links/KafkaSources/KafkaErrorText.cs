using System.Text.Json;
using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Puts a source's errors and names into messages.</summary>
internal static class KafkaErrorText
{
    public static string Of(KafkaError error, string? message = null)
    {
        var name = NameOf(error) is { } words
            ? $"\"{words}\""
            : $"an error that this version does not know (Kafka's code {(short)error})";
        return string.IsNullOrEmpty(message) ? name : $"{name} ({Printable(message).TrimEnd('.')})";
    }

    public static string Printable(string text) => PrintableText.Escape(PrintableText.Shorten(text));

    // The numbers are errors that a source can give a reader, and that our listener never returns.
    private static string? NameOf(KafkaError error) => (short)error switch
    {
        13 => "network exception",
        41 => "not controller",
        43 => "unsupported for message format",
        72 => "listener not found",
        78 => "offset not available",
        89 => "throttling quota exceeded",
        103 => "inconsistent topic id",
        109 => "offset moved to tiered storage",
        124 => "fenced state epoch",
        129 => "rebootstrap required",
        _ when Enum.IsDefined(error) => JsonNamingPolicy.SnakeCaseLower.ConvertName($"{error}").Replace('_', ' '),
        _ => null,
    };
}
