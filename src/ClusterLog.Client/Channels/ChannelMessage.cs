using System.Text;

namespace ClusterLog.Client;

/// <summary>A message that was published to a channel.</summary>
/// <param name="Channel">The channel's name.</param>
/// <param name="Value">The message's bytes.</param>
public sealed record ChannelMessage(string Channel, ReadOnlyMemory<byte> Value)
{
    /// <summary>The pattern that matched; null if the subscription names the channel.</summary>
    public string? Pattern { get; init; }

    /// <summary>The value, decoded as UTF-8.</summary>
    public string ValueAsString() => Encoding.UTF8.GetString(Value.Span);
}
