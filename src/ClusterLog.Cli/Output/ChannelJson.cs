using System.Text.Json.Serialization;
using System.Text.Unicode;
using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

/// <summary>The result of <c>channel list</c>.</summary>
internal sealed record ChannelListJson(IReadOnlyList<ChannelDescription> Channels);

/// <summary>The result of <c>channel publish</c>.</summary>
/// <param name="Receivers">The sum over all messages.</param>
internal sealed record ChannelPublishedJson(string Channel, long Messages, long Receivers);

/// <summary>One line of <c>channel subscribe</c>. A value that is not UTF-8 is in Base64.</summary>
internal sealed record ChannelMessageJson(
    string Channel,
    string? Pattern,
    string? Value,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? ValueBase64)
{
    public static ChannelMessageJson From(ChannelMessage message) => Utf8.IsValid(message.Value.Span)
        ? new(message.Channel, message.Pattern, message.ValueAsString(), null)
        : new(message.Channel, message.Pattern, null, Convert.ToBase64String(message.Value.Span));
}
