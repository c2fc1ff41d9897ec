namespace ClusterLog.Protocol.Routing;

/// <summary>A message's headers, as a headers exchange sees them.</summary>
internal interface IRouteHeaders
{
    /// <summary>Whether a header equals an AMQP field value. The type <c>V</c> matches any value.</summary>
    bool Has(string name, char type, ReadOnlyMemory<byte> value);
}
