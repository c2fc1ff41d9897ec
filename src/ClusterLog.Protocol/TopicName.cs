using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace ClusterLog.Protocol;

/// <summary>Validates topic names. A valid name is also safe to use as a directory or metric name.</summary>
public static class TopicName
{
    /// <summary>A sentence for errors about an invalid name.</summary>
    internal static readonly string Rule =
        $"Use 1 to {ProtocolLimits.TopicNameLengthMax} letters, digits, '.', '_' or '-', and not '.' or '..' alone.";

    private static readonly SearchValues<char> Allowed =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-");

    /// <summary>
    /// Returns whether a topic name is valid: 1 to <see cref="ProtocolLimits.TopicNameLengthMax"/> characters from A-Z,
    /// a-z, 0-9, '.', '_' and '-', and neither "." nor "..".
    /// </summary>
    public static bool IsValid([NotNullWhen(true)] string? name) =>
        name is { Length: > 0 and <= ProtocolLimits.TopicNameLengthMax }
        && name is not ("." or "..")
        && !name.AsSpan().ContainsAnyExcept(Allowed);

    /// <summary>Whether this stands for several topics, as no name does: by patterns, or with commas between them.</summary>
    internal static bool IsPattern(string text) => text.AsSpan().ContainsAny('*', '#', ',');
}
