using ClusterLog.Protocol;
using ClusterLog.Protocol.Filters;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Reads patterns for the names of topics: those of routing keys, with the characters that such names may have. Pure.</summary>
/// <remarks>What can be read is part of the replicated state machine, as in <see cref="RecordFilter"/>.</remarks>
internal static class TopicPatterns
{
    private const string Setting = "topic";

    /// <exception cref="FilterException">They cannot be read; the message says where and why.</exception>
    public static RoutingPatterns Parse(string text)
    {
        RecordFilter.CheckLength(Setting, text);
        if (!TopicName.IsPattern(text))
        {
            throw new FilterException(
                $"{Setting} must contain '*', '#' or a comma; found '{PrintableText.Shorten(text)}'");
        }

        var patterns = RoutingPatterns.Parse(text, Setting);
        return text.Split(',').FirstOrDefault(static one => !TopicName.IsValid(one.Trim().Replace('*', 'x').Replace('#', 'x'))) is { } other
            ? throw new FilterException(
                $"{Setting} must have patterns that can match a topic name; found "
                + $"'{PrintableText.Shorten(other.Trim())}'")
            : patterns;
    }

    /// <summary>What is wrong with them, in words; null when they can be used.</summary>
    public static string? Refuse(string text)
    {
        try
        {
            Parse(text);
            return null;
        }
        catch (FilterException error)
        {
            return error.Message;
        }
    }
}
