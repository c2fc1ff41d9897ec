using System.Collections.Frozen;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// Every API that this build knows, generated from the <c>[WireRequest]</c> declarations. A broker sends the list in
/// its handshake.
/// </summary>
internal static partial class ApiRegistry
{
    /// <summary>All APIs, ordered by key.</summary>
    public static IReadOnlyList<ApiInfo> All { get; } = Declared();

    /// <summary>The one version of <see cref="ApiKey.Traced"/>, the form of a request that names its trace.</summary>
    public const short TracedVersion = 1;

    /// <summary>What a broker's handshake says of its APIs, and that it takes requests which name their trace.</summary>
    public static IReadOnlyList<ApiVersionRange> Ranges { get; } =
    [
        .. All.Select(api => new ApiVersionRange(api.Key, api.VersionMin, api.VersionMax)),
        new(ApiKey.Traced, TracedVersion, TracedVersion),
    ];

    private static readonly FrozenDictionary<ApiKey, ApiInfo> ByKey = All.ToFrozenDictionary(static api => api.Key);

    /// <summary>The API of this key, or null if this build does not know it.</summary>
    public static ApiInfo? Find(ApiKey key) => ByKey.GetValueOrDefault(key);

    /// <summary>
    /// Whether this build serves the API in this version: <see cref="ErrorCode.None"/>,
    /// <see cref="ErrorCode.UnknownApi"/> or <see cref="ErrorCode.UnsupportedVersion"/>.
    /// </summary>
    public static ErrorCode Check(ApiKey key, short version) => Find(key) switch
    {
        null => ErrorCode.UnknownApi,
        { } api when version < api.VersionMin || version > api.VersionMax => ErrorCode.UnsupportedVersion,
        _ => ErrorCode.None,
    };
}
