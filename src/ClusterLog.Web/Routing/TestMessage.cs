using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Web.Routing;

/// <summary>An AMQP message that is routed and never published.</summary>
/// <param name="headers">With values as in a binding's arguments.</param>
/// <param name="properties">Those that a consistent-hash exchange can read, such as <c>message_id</c>.</param>
internal sealed class TestMessage(
    IReadOnlyDictionary<string, JsonNode?> headers, IReadOnlyDictionary<string, JsonNode?> properties) : IRoutedMessage
{
    private readonly BindingArguments _headers = BindingArguments.Of(headers);
    private readonly BindingArguments _properties = properties.Keys.All(ExchangeTypes.HashProperties.Contains)
        ? BindingArguments.Of(properties)
        : throw new ArgumentException($"The properties are {string.Join(", ", ExchangeTypes.HashProperties)}.");

    /// <summary>Differs between tests, as a random exchange's choice does between messages.</summary>
    public long Nonce { get; } = Guid.NewGuid().GetHashCode();

    public bool Has(string name, char type, ReadOnlyMemory<byte> value) =>
        Array.Find(_headers.Items, one => one.Name == name) is { Type: not '\0' } header
        && (type == 'V' || (KindOf(type) == KindOf(header.Type) && value.Span.SequenceEqual(header.Bytes.Span)));

    public ReadOnlyMemory<byte> HeaderText(string name) => Encoding.UTF8.GetBytes(_headers.TextOf(name) ?? "");

    public ReadOnlyMemory<byte> PropertyText(string name) => Encoding.UTF8.GetBytes(_properties.TextOf(name) ?? "");

    // Strings and byte arrays match each other.
    private static char KindOf(char type) => type == 'x' ? 'S' : type;
}
