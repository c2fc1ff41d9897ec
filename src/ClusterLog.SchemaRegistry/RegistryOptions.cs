using ClusterLog.Protocol.Tracking;

namespace ClusterLog.SchemaRegistry;

/// <summary>The settings of the REST API. A singleton service.</summary>
/// <param name="AllowedHosts">The names that the Host header of a caller without a login may have.</param>
internal sealed record RegistryOptions(IReadOnlyList<string> AllowedHosts)
{
    /// <summary>A larger body gets 413. A schema of 2 MiB doubles if JSON escapes every character.</summary>
    public const int BodyBytesMax = 5 << 20;

    /// <summary>The bodies and large responses of all requests in progress. Further requests get 429.</summary>
    public static readonly MemoryShare Buffered = new(64 << 20, BytesMin: 32 << 20);
}
