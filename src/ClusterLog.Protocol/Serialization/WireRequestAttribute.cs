using ClusterLog.Protocol.Messages;

namespace ClusterLog.Protocol.Serialization;

/// <summary>
/// Declares a native API on its request record, which is named after it: <c>ProduceRequest</c> declares Produce. The
/// record gets a codec, as with <see cref="WireRecordAttribute"/>, and the API is added to <see cref="ApiKey"/> and
/// <see cref="ApiRegistry"/>.
/// </summary>
/// <param name="key">The API's number on the wire. It never changes, and is never reused.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct, Inherited = false)]
internal sealed class WireRequestAttribute<TResponse>(short key) : Attribute
    where TResponse : IWireFields<TResponse>
{
    public short Key => key;

    /// <summary>The version that clients send, and the newest that brokers serve. Default: 1.</summary>
    public short Version { get; set; }

    /// <summary>The oldest version that brokers serve. Default: 1.</summary>
    public short VersionMin { get; set; }

    public ApiQuota Quota { get; set; }
}
