namespace ClusterLog.Protocol.Messages;

/// <summary>One API of this build.</summary>
/// <param name="Key">Its number on the wire.</param>
/// <param name="Name">Its name in documents, logs and metrics.</param>
/// <param name="VersionMin">The oldest version that is understood.</param>
/// <param name="VersionMax">The newest version that is understood.</param>
/// <param name="Quota">The quotas that limit it.</param>
internal sealed record ApiInfo(ApiKey Key, string Name, short VersionMin, short VersionMax, ApiQuota Quota);

/// <summary>Which of a user's quotas limit an API.</summary>
internal enum ApiQuota
{
    /// <summary>The request rate.</summary>
    Request,

    /// <summary>The request rate and produced bytes.</summary>
    Produce,

    /// <summary>The request rate and fetched bytes.</summary>
    Fetch,

    /// <summary>Never rejected, because sessions, leases or the ability to change a quota depend on it.</summary>
    Essential,

    /// <summary>None, because it runs before the user is known.</summary>
    None,
}
