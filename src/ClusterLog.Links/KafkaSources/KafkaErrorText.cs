using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Puts a source's errors and names into messages.</summary>
internal static class KafkaErrorText
{
    public static string Of(KafkaError error, string? message = null)
    {
        var name = Enum.IsDefined(error) ? $"{error}" : $"Kafka error {(short)error}";
        return string.IsNullOrEmpty(message) ? name : $"{name} ({Printable(message).TrimEnd('.')})";
    }

    public static string Printable(string text) => PrintableText.Escape(PrintableText.Shorten(text));
}
